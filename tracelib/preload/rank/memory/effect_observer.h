#pragma once

#include "tracelib/format/control/memory_control.h"

#include <span>

namespace stopline::preload {

/// Takes a digest of each message and each write, and compares it with that of another replay. Unset bytes
/// that were only copied into a message or a file do not change it.
class EffectObserver {
  public:
    explicit constexpr EffectObserver(trace::MemoryControl& control) : m_control(control) {}

    /// `reduction` is the number of the call if MPI computes with the data, and otherwise 0.
    void noteMessage(std::span<const std::byte> data, std::uint64_t reduction);
    /// The logged result of a reduction gets kUnsetWord wherever this rank has contributed it.
    void spoilResult(std::span<std::byte> result, std::uint64_t call) const;
    void noteWrite(int descriptor, std::span<const std::byte> data);

  private:
    struct Run {
        std::size_t begin;
        std::size_t end;
    };
    void observe(std::uint64_t digest, trace::MemoryEvent ifOther);
    void findUnsetRuns(std::span<const std::byte> data);

    trace::MemoryControl& m_control;
    // Of the latest reduction. Threads take turns at MPI calls.
    std::uint64_t m_reduction = 0;
    std::size_t m_reducedBytes = 0;
    Run m_runs[64] = {};
    std::size_t m_runCount = 0;
};

} // namespace stopline::preload

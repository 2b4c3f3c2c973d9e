#pragma once

#include "tracelib/format/control/memory_control.h"

#include <span>

namespace stopline::preload {

/// Takes a digest of each message and each write, and compares it with that of another replay. Unset bytes
/// that were only copied into a message or a file do not change it. MemoryCheck owns it.
class EffectObserver {
  public:
    explicit constexpr EffectObserver(trace::MemoryControl& control) : m_control(control) {}

    struct Message {
        std::uint64_t event; ///< The three fields mean the same as in trace::UnsetRuns.
        std::uint64_t hash;
        std::uint64_t key = 0;
    };
    void noteMessage(std::span<const std::byte> data, const Message& message);
    /// The logged result of a reduction gets kUnsetWord wherever this rank has contributed it.
    void spoilResult(std::span<std::byte> result, std::uint64_t event) const;
    /// Refills the bytes that the sender had left unset. `piece` lies at `offset` in the message.
    void spoilMessage(std::span<std::byte> piece, std::uint64_t offset, const Message& message) const;
    void noteWrite(int descriptor, std::span<const std::byte> data);

  private:
    void observe(std::uint64_t digest, trace::MemoryEvent ifOther);
    void findUnsetRuns(std::span<const std::byte> data);
    void keepLatest();

    trace::MemoryControl& m_control;
    trace::UnsetRuns m_latest{}; ///< It needs no lock, because threads take turns at MPI calls.
};

} // namespace stopline::preload

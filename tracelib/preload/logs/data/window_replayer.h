// Gives a replay the memory of its windows, and applies the logged changes to it.
#pragma once

#include "tracelib/format/logs/window_log.h"
#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

/// Returns the effects before PollEnded in the first record after `event`, if they belong to the polling call
/// with this key.
[[nodiscard]] std::span<const std::byte> lateWindowChanges(std::span<const std::byte> records,
                                                           std::uint64_t event, std::uint64_t key);

/// Stores only the bytes that differ. A watchpoint must see neither the stores that the replay has made
/// itself, nor half of a new value.
void storeDifferences(std::byte* to, const std::byte* from, std::size_t size);

/// CallReplayer owns it. The functions return false if the effect does not fit the windows, or memory is
/// short.
class WindowReplayer {
  public:
    /// Applies an effect on regions, pointers or properties.
    bool apply(const LoggedCall& call, const Effect& effect);
    /// Applies a WindowWritten or a WindowChanged effect.
    static bool store(const Effect& effect, const std::byte* contents);

  private:
    static void zero(const trace::WindowRegion& region);
    bool addRegion(trace::WindowRegion region, Word argument);
    void removeRegion(trace::WindowRegion& region);
    const std::uint64_t* keepProperty(std::uint64_t value);

    /// For each slot, this says that pages stand in for memory that MPI took from its heap.
    Pool<bool, 256> m_hasOwnPages;
    std::uint64_t m_properties[512] = {};
    std::size_t m_nextProperty = 0;
};

} // namespace stopline::preload

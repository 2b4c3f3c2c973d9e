#pragma once

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/recent_values.h"

#include <span>

namespace stopline::preload {

/// Finds the return addresses of a stack for CallStacks, which owns it. Unwinding takes microseconds, so this
/// remembers where each frame keeps its return address. A known stack then costs one table look-up per frame.
/// Zeroed memory is a valid walker, which serves one thread at a time.
class StackWalker {
  public:
    /// Stores the return addresses from the function with this frame address outwards, and returns their
    /// number.
    std::size_t walk(const void* frame, std::span<Word> found);

  private:
    /// A whole stack that has been seen.
    struct Walk {
        static constexpr std::size_t kFrames = 24;
        std::size_t count;
        struct {
            Word slot; ///< The frame keeps its return address here.
            Word returnAddress;
        } frames[kFrames];

        /// Returns true if the stack repeats this walk, and then fills `found`.
        [[nodiscard]] bool repeats(Word slot, std::span<Word> found) const;
    };
    static constexpr std::size_t kWalks = 64;

    /// Returns 0 if a frame is unknown.
    std::size_t followKnownFrames(Word slot, std::span<Word> found, Walk& walk);
    std::size_t unwindFrom(Word slot, std::span<Word> found);
    [[nodiscard]] Word& callerSlot(Word slot, Word returnAddress);

    RecentValues<Word, 8192> m_callerSlots;
    Walk m_walks[kWalks] = {};
};

} // namespace stopline::preload

#pragma once

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/base/recent_values.h"

#include <span>

namespace stopline::preload {

/// Unwinding takes microseconds, so this remembers where each frame keeps its return address. A known stack
/// then costs one table look-up per frame. Zeroed memory is a valid walker, which serves one thread at a
/// time.
class StackWalker {
  public:
    /// Stores the return addresses from the function with this frame address outwards, and returns their
    /// number.
    std::size_t walk(const void* frame, std::span<Word> found);

  private:
    /// 0 if a frame is unknown.
    std::size_t followKnownFrames(Word stackPointer, std::span<Word> found);
    std::size_t unwindFrom(Word stackPointer, std::span<Word> found);
    [[nodiscard]] Word& callerStackPointer(Word stackPointer, Word returnAddress);

    RecentValues<Word, 8192> m_callerStackPointers;
};

} // namespace stopline::preload

#include "tracelib/preload/base/stack_walker.h"

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/base/unwinding.h"

namespace stopline::preload {

static constexpr Word kOutermost = -1;

Word& StackWalker::callerStackPointer(Word stackPointer, Word returnAddress) {
    return m_callerStackPointers[mixKey(mixKey(0, stackPointer), returnAddress)];
}

std::size_t StackWalker::walk(const void* frame, std::span<Word> found) {
    const Word stackPointer = machine::callerStackPointer(frame);
    Walk& last = m_walks[(mixKey(stackPointer, machine::returnAddressBelow(stackPointer)) >> 48U) % kWalks];
    if (last.repeats(stackPointer, found)) [[likely]] {
        return last.count;
    }
    const std::size_t count = followKnownFrames(stackPointer, found, last);
    return count != 0 ? count : unwindFrom(stackPointer, found);
}

/// It reads the same words as followKnownFrames(), but no read has to wait for a look-up.
bool StackWalker::Walk::repeats(Word stackPointer, std::span<Word> found) const {
    if (count == 0 || count > found.size() || frames[0].stackPointer != stackPointer) {
        return false;
    }
    for (std::size_t i = 0; i < count; ++i) {
        found[i] = machine::returnAddressBelow(frames[i].stackPointer);
        if (found[i] != frames[i].returnAddress) {
            return false;
        }
    }
    return true;
}

std::size_t StackWalker::followKnownFrames(Word stackPointer, std::span<Word> found, Walk& walk) {
    walk.count = 0;
    for (std::size_t count = 1;; ++count) {
        found[count - 1] = machine::returnAddressBelow(stackPointer);
        if (count == found.size()) {
            return count;
        }
        if (count <= Walk::kFrames) {
            walk.frames[count - 1] = {stackPointer, found[count - 1]};
        }
        stackPointer = callerStackPointer(stackPointer, found[count - 1]);
        if (stackPointer == 0 || stackPointer == kOutermost) {
            walk.count = stackPointer == kOutermost && count <= Walk::kFrames ? count : 0;
            return stackPointer == kOutermost ? count : 0;
        }
    }
}

std::size_t StackWalker::unwindFrom(Word stackPointer, std::span<Word> found) {
    std::size_t count = 0;
    Word previous = 0;
    forEachFrame([&](const NativeFrame& frame) {
        if (count == 0 && frame.stackPointer != stackPointer) {
            return true;
        }
        if (count > 0) {
            const bool plain =
                !frame.interrupted && machine::returnAddressBelow(frame.stackPointer) == frame.returnAddress;
            callerStackPointer(previous, found[count - 1]) = plain ? frame.stackPointer : 0;
        }
        previous = frame.stackPointer;
        found[count++] = frame.returnAddress;
        return count < found.size();
    });
    if (count > 0 && count < found.size()) {
        callerStackPointer(previous, found[count - 1]) = kOutermost;
    }
    return count;
}

} // namespace stopline::preload

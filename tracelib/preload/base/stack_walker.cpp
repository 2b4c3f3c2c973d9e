#include "tracelib/preload/base/stack_walker.h"

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/base/unwinding.h"

namespace stopline::preload {

static constexpr Word kOutermost = -1;

Word& StackWalker::callerSlot(Word slot, Word returnAddress) {
    return m_callerSlots[mixKey(mixKey(0, slot), returnAddress)];
}

std::size_t StackWalker::walk(const void* frame, std::span<Word> found) {
    const Word slot = machine::returnSlotOf(frame);
    Walk& last = m_walks[(mixKey(slot, machine::returnAddressAt(slot)) >> 48U) % kWalks];
    if (last.repeats(slot, found)) [[likely]] {
        return last.count;
    }
    const std::size_t count = followKnownFrames(slot, found, last);
    return count != 0 ? count : unwindFrom(slot, found);
}

/// It reads the same words as followKnownFrames(), but no read has to wait for a look-up.
bool StackWalker::Walk::repeats(Word slot, std::span<Word> found) const {
    if (count == 0 || count > found.size() || frames[0].slot != slot) {
        return false;
    }
    for (std::size_t i = 0; i < count; ++i) {
        found[i] = machine::returnAddressAt(frames[i].slot);
        if (found[i] != frames[i].returnAddress) {
            return false;
        }
    }
    return true;
}

std::size_t StackWalker::followKnownFrames(Word slot, std::span<Word> found, Walk& walk) {
    walk.count = 0;
    for (std::size_t count = 1;; ++count) {
        found[count - 1] = machine::returnAddressAt(slot);
        if (count == found.size()) {
            return count;
        }
        if (count <= Walk::kFrames) {
            walk.frames[count - 1] = {slot, found[count - 1]};
        }
        slot = callerSlot(slot, found[count - 1]);
        if (slot == 0 || slot == kOutermost) {
            walk.count = slot == kOutermost && count <= Walk::kFrames ? count : 0;
            return slot == kOutermost ? count : 0;
        }
    }
}

std::size_t StackWalker::unwindFrom(Word slot, std::span<Word> found) {
    std::size_t count = 0;
    Word previous = 0;
    struct {
        Word stackPointer = 0;
        Word framePointer = 0;
    } callee;
    forEachFrame([&](const NativeFrame& frame) {
        const Word own = machine::returnSlotOf(frame.stackPointer, callee.framePointer);
        const bool isInCallee = callee.stackPointer <= own && own < frame.stackPointer;
        callee = {frame.stackPointer, frame.savedRegister(machine::kSavedRegisters[0])};
        if (count == 0 && own != slot) {
            return true;
        }
        if (count > 0) {
            const bool plain =
                !frame.interrupted && isInCallee && machine::returnAddressAt(own) == frame.returnAddress;
            callerSlot(previous, found[count - 1]) = plain ? own : 0;
        }
        previous = own;
        found[count++] = frame.returnAddress;
        return count < found.size();
    });
    if (count > 0 && count < found.size()) {
        callerSlot(previous, found[count - 1]) = kOutermost;
    }
    return count;
}

} // namespace stopline::preload

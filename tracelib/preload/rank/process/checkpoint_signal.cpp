#include "tracelib/preload/rank/process/checkpoint_signal.h"

#include "tracelib/preload/rank/process/rank.h"

#include <cstring>

namespace stopline::preload {

using trace::kCheckpointSignal;

constinit CheckpointSignal checkpointSignal{};

namespace {

constexpr SignalMask kCheckpointBit = maskOf(kCheckpointSignal);
/// A mask with both of these is taken to block all signals.
constexpr SignalMask kNeighbourBits = maskOf(kCheckpointSignal - 1) | maskOf(kCheckpointSignal + 1);
constexpr Word kLibrarysMark = 0x73'746f'706c'696e;

/// What the thread has asked for. A new thread has only the kernel's mask of its creator.
enum class Wish : std::uint8_t { Inherited, Unblocked, Blocked };
__thread Wish checkpointSignalWish __attribute__((tls_model("initial-exec")));

bool blocksAll(SignalMask mask) {
    return (mask & kNeighbourBits) == kNeighbourBits;
}

/// `real` is the calling thread's mask in the kernel.
bool hasHiddenBlock(SignalMask real) {
    if ((real & kCheckpointBit) != 0) {
        return false;
    }
    // The mask can also change without the wrappers, as in siglongjmp. Only a replay hides other blocks.
    if (blocksAll(real)) {
        return checkpointSignalWish != Wish::Unblocked;
    }
    return checkpointSignalWish == Wish::Blocked && rank.replays();
}

SignalMask kernelMaskOf(const sigset_t& set) {
    SignalMask mask = 0;
    std::memcpy(&mask, &set, sizeof mask);
    return mask;
}

/// Returns the mask before.
SignalMask changeRealMask(int how, SignalMask change) {
    SignalMask before = 0;
    kernel(SYS_rt_sigprocmask, how, &change, &before, sizeof change);
    return before;
}

bool isIgnoredByProgram() {
    SignalAction action{};
    rank.signals.setAction(kCheckpointSignal, nullptr, &action);
    return action.handler == reinterpret_cast<void*>(SIG_IGN);
}

/// The kernel accepts any details only if the target is named by the caller's own thread id.
void queueAgain(siginfo_t* info) {
    if (info->si_code == SI_TKILL) {
        kernel(SYS_rt_tgsigqueueinfo, kernel(SYS_getpid), kernel(SYS_gettid), kCheckpointSignal, info);
    } else {
        kernel(SYS_rt_sigqueueinfo, kernel(SYS_gettid), kCheckpointSignal, info);
    }
}

} // namespace

bool CheckpointSignal::send(long tid) {
    siginfo_t info{};
    info.si_signo = kCheckpointSignal;
    info.si_code = SI_QUEUE;
    info.si_value.sival_ptr = fromWord<void*>(kLibrarysMark);
    return kernel(SYS_rt_tgsigqueueinfo, kernel(SYS_getpid), tid, kCheckpointSignal, &info) == 0;
}

/// The agent and the seeker use tgkill, as older libraries expect. So does raise(), but from this process.
bool CheckpointSignal::isForLibrary(const siginfo_t& info) {
    if (info.si_code == SI_TKILL) {
        return info.si_pid != kernel(SYS_getpid);
    }
    return info.si_code == SI_QUEUE && toWord(info.si_value.sival_ptr) == kLibrarysMark;
}

void CheckpointSignal::deliver(siginfo_t* info, void* context) {
    m_isUsedByProgram = true;
    SignalMask& interrupted = maskAfterHandler(context);
    if (hasHiddenBlock(interrupted)) {
        interrupted |= kCheckpointBit;
        queueAgain(info);
        return;
    }
    SignalAction action{};
    rank.signals.setAction(kCheckpointSignal, nullptr, &action);
    if (toWord(action.handler) <= toWord(SIG_IGN)) {
        rank.signals.forward(kCheckpointSignal, info, context);
        return;
    }
    if ((action.flags & SA_RESETHAND) != 0) {
        const SignalAction reset{};
        rank.signals.setAction(kCheckpointSignal, &reset, nullptr);
    }
    SignalMask mask = interrupted | action.mask | ((action.flags & SA_NODEFER) != 0 ? 0 : kCheckpointBit);
    if (rank.signals.isReserved(SIGSYS)) { // the filter of a past process needs it
        mask &= ~maskOf(SIGSYS);
    }
    const Wish wishBefore = checkpointSignalWish;
    if (rank.replays() && (mask & kCheckpointBit) != 0) { // a search can end in the handler
        checkpointSignalWish = Wish::Blocked;
        mask &= ~kCheckpointBit;
    }
    changeRealMask(SIG_SETMASK, mask);
    rank.handlers.noteRun(kCheckpointSignal);
    reinterpret_cast<ProgramSignals::Handler>(action.handler)(kCheckpointSignal, info, context);
    changeRealMask(SIG_BLOCK, kCheckpointBit); // until the kernel restores the mask
    checkpointSignalWish = wishBefore;
}

/// The kernel decides by the library's action whether the program's signal interrupts a system call.
void CheckpointSignal::noteAction(const SignalAction& action) {
    m_needsShield = m_needsShield || isIgnoredByProgram();
    const bool interrupts = toWord(action.handler) > toWord(SIG_IGN) && (action.flags & SA_RESTART) == 0;
    SignalAction own{};
    kernelAction(kCheckpointSignal, nullptr, &own);
    own.flags &= ~static_cast<unsigned long>(SA_RESTART);
    own.flags |= interrupts && !rank.replays() ? 0 : SA_RESTART;
    kernelAction(kCheckpointSignal, &own, nullptr);
}

/// A replay gets no signals from outside, and the seeker must be able to interrupt it.
bool CheckpointSignal::mayHide(SignalMask blocked) const {
    if (!rank.replays()) {
        return blocksAll(blocked) && !m_isUsedByProgram;
    }
    SignalMask pending = 0;
    kernel(SYS_rt_sigpending, &pending, sizeof pending);
    return (pending & kCheckpointBit) == 0;
}

int CheckpointSignal::changeMask(int how, const sigset_t* change, sigset_t* old,
                                 Call<const sigset_t*, sigset_t*> call) {
    if (!rank.signals.isReserved(kCheckpointSignal)) {
        return static_cast<int>(call(change, old));
    }
    sigset_t used{};
    if (change != nullptr) {
        used = *change;
    }
    const SignalMask asked = kernelMaskOf(used);
    const bool isNamed = (asked & kCheckpointBit) != 0;
    const Wish wishBefore = checkpointSignalWish;
    if (isNamed && how != SIG_UNBLOCK && mayHide(asked)) {
        sigdelset(&used, kCheckpointSignal);
        m_needsShield = true;
    }
    const SignalMask before = changeRealMask(SIG_BLOCK, 0);
    const bool wasHidden = hasHiddenBlock(before);
    // The wish comes first, because a pending signal arrives as soon as the kernel's mask has changed.
    if (change != nullptr && (isNamed || how == SIG_SETMASK)) {
        checkpointSignalWish = isNamed && how != SIG_UNBLOCK ? Wish::Blocked : Wish::Unblocked;
    } else if (change != nullptr) {
        checkpointSignalWish = wasHidden || (before & kCheckpointBit) != 0 ? Wish::Blocked : Wish::Unblocked;
        if (wasHidden && how == SIG_UNBLOCK && !mayHide(before & ~asked)) {
            changeRealMask(SIG_BLOCK, kCheckpointBit);
        }
    }
    const auto result = static_cast<int>(call(change != nullptr ? &used : nullptr, old));
    if (result != 0) {
        checkpointSignalWish = wishBefore;
    } else if (old != nullptr && wasHidden) {
        sigaddset(old, kCheckpointSignal);
    }
    return result;
}

void CheckpointSignal::hideBlock() {
    const SignalMask real = changeRealMask(SIG_BLOCK, 0);
    if ((real & kCheckpointBit) != 0 && mayHide(real)) {
        checkpointSignalWish = Wish::Blocked;
        m_needsShield = true;
        changeRealMask(SIG_UNBLOCK, kCheckpointBit);
    }
}

long CheckpointSignal::shield(Call<> call) {
    if (rank.replays() && m_isUsedByProgram) {
        const long result = call();
        hideBlock(); // the call may have taken the pending signal
        return result;
    }
    if (!m_needsShield.load(std::memory_order_relaxed) || thread.inLibrary || rank.replays()) {
        return call();
    }
    const SignalMask real = changeRealMask(SIG_BLOCK, 0);
    if ((real & kCheckpointBit) != 0 || (!hasHiddenBlock(real) && !isIgnoredByProgram())) {
        return call();
    }
    changeRealMask(SIG_BLOCK, kCheckpointBit);
    const long result = call();
    SignalMask pending = 0;
    kernel(SYS_rt_sigpending, &pending, sizeof pending);
    if ((pending & kCheckpointBit) != 0 && hasHiddenBlock(real)) {
        m_isUsedByProgram = true; // delivering it now would move it to the end of the queue
    } else {
        changeRealMask(SIG_UNBLOCK, kCheckpointBit);
    }
    return result;
}

} // namespace stopline::preload

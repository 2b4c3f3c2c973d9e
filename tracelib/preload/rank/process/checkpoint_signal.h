// Shares trace::kCheckpointSignal with a program that uses it too. ProgramSignals keeps the program's action.
//
// Helper threads often block all signals, which would keep them out of checkpoints. Such a block is therefore
// *hidden*: the thread sees it, but the kernel does not. It becomes real when the program's first signal
// arrives. A program that blocks this signal in particular always gets a real block.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/rank/process/signals.h"

namespace stopline::preload {

/// The process has one instance, `checkpointSignal`. Signal handlers use it too.
class CheckpointSignal {
  public:
    /// Sends the signal to a thread of this process, with a mark that tells it from the program's signals.
    static bool send(long tid);
    [[nodiscard]] static bool isForLibrary(const siginfo_t& info);

    /// The library's handler calls it for a signal of the program.
    void deliver(siginfo_t* info, void* context);
    /// Call it when the program has set its action.
    void noteAction(const SignalAction& action);
    /// Surrounds sigprocmask or pthread_sigmask. `call` takes the change and the place for the old mask.
    int changeMask(int how, const sigset_t* change, sigset_t* old, Call<const sigset_t*, sigset_t*> call);
    /// Hides the calling thread's real block, if the program cannot notice that.
    void hideBlock();
    /// Makes a call that may sleep. A signal that the thread blocks or ignores does not interrupt it.
    long shield(Call<> call);

  private:
    [[nodiscard]] bool mayHide(SignalMask blocked) const;

    std::atomic<bool> m_isUsedByProgram{false};
    std::atomic<bool> m_needsShield{false}; ///< Some thread has had a hidden block, or the signal is ignored.
};
extern CheckpointSignal checkpointSignal;

} // namespace stopline::preload

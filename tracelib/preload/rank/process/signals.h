// Signals that the library needs for itself. The program may still set actions for them and block them. Both
// are kept as data, and the library's handlers stay installed.
#pragma once

#include "tracelib/preload/base/kernel.h"

#include <csignal>
#include <cstdint>
#include <ucontext.h>

namespace stopline::preload {

/// The kernel's forms of sigset_t and struct sigaction.
using SignalMask = std::uint64_t;
struct SignalAction {
    void* handler;
    unsigned long flags;
    void* restorer;
    SignalMask mask;
};

constexpr SignalMask maskOf(int number) {
    return SignalMask{1} << (number - 1);
}

inline long kernelAction(int number, const SignalAction* action, SignalAction* old) {
    return kernel(SYS_rt_sigaction, number, action, old, sizeof(SignalMask));
}

/// Returns the mask that the thread gets when the handler with this context returns.
inline SignalMask& maskAfterHandler(void* context) {
    return *reinterpret_cast<SignalMask*>(&static_cast<ucontext_t*>(context)->uc_sigmask);
}

/// Keeps the program's actions for the reserved signals. It is part of `rank`.
class ProgramSignals {
  public:
    using Handler = void (*)(int, siginfo_t*, void*);

    /// Installs the library's handler. With `exclusive`, other signals wait while it runs.
    void reserve(int number, Handler handler, bool exclusive);
    [[nodiscard]] bool isReserved(int number) const;
    /// Asks the kernel whether this handler is installed.
    static bool hasHandler(int number, Handler handler);
    /// Takes the program's action for a reserved signal that was not meant for the library.
    void forward(int number, siginfo_t* info, void* context) const;

    /// Performs the system call rt_sigaction as the program sees it.
    long setAction(int number, const SignalAction* action, SignalAction* old);
    /// Does the same for rt_sigprocmask. It changes `mask`, the calling thread's real mask.
    long changeMask(int how, const SignalMask* change, SignalMask* old, SignalMask& mask) const;
    /// Moves the reserved signals from a real mask of the calling thread to the mask that the program sees.
    void unblockReserved(SignalMask& mask) const;

  private:
    static constexpr int kSignals = 64;

    SignalMask m_reserved = 0;
    SignalAction m_actions[kSignals + 1] = {};
};

} // namespace stopline::preload

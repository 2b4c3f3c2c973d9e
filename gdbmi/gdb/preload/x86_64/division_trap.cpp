// Keeps gdb alive when an expression divides the smallest 64-bit integer by -1. Before version 14, gdb uses
// the processor's division, which traps because the quotient does not fit.
#include <csignal>
#include <cstdint>
#include <dlfcn.h>
#include <limits>
#include <ucontext.h>

namespace {

sighandler_t handlerOfGdb = nullptr;

/// The division is repeated with the dividend 2^63. That gives the wrapped quotient and the remainder 0, as
/// in the seeker. If the divisor was 0, it traps again, and the signal goes to gdb.
void onArithmeticTrap(int number, siginfo_t* information, void* context) {
    greg_t* const registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
    if (information->si_code == FPE_INTDIV && registers[REG_RDX] == -1 &&
        registers[REG_RAX] == std::numeric_limits<std::int64_t>::min()) {
        registers[REG_RDX] = 0;
        return;
    }
    handlerOfGdb(number);
}

} // namespace

extern "C" [[gnu::visibility("default")]] sighandler_t signal(int number, sighandler_t handler) noexcept {
    static const auto next = reinterpret_cast<decltype(&signal)>(::dlsym(RTLD_NEXT, "signal"));
    sighandler_t previous = next(number, handler);
    if (number != SIGFPE || previous == SIG_ERR) {
        return previous;
    }
    if (handlerOfGdb != nullptr) {
        previous = handlerOfGdb;
    }
    handlerOfGdb = handler == SIG_DFL || handler == SIG_IGN ? nullptr : handler;
    if (handlerOfGdb != nullptr) {
        struct sigaction action {};
        action.sa_sigaction = onArithmeticTrap;
        action.sa_flags = SA_SIGINFO | SA_RESTART;
        ::sigaction(SIGFPE, &action, nullptr);
    }
    return previous;
}

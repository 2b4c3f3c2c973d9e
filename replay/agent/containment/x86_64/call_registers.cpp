#include "replay/agent/containment/system_call.h"

#include <cstddef>
#include <sys/ptrace.h>
#include <sys/user.h>

namespace stopline::containment {

std::optional<SystemCall> SystemCall::of(pid_t thread) {
    user_regs_struct r{};
    if (::ptrace(PTRACE_GETREGS, thread, nullptr, &r) != 0) {
        return std::nullopt;
    }
    return SystemCall{thread, static_cast<long>(r.orig_rax), {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}};
}

bool SystemCall::setFirstArgument(std::uint64_t value) const {
    return ::ptrace(PTRACE_POKEUSER, thread, offsetof(user, regs.rdi), value) == 0;
}

} // namespace stopline::containment

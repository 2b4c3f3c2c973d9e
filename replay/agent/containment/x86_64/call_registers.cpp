#include "replay/agent/containment/system_call.h"

#include "gdbmi/base/process/traced_thread.h"

#include <cstddef>
#include <elf.h>
#include <sys/user.h>

namespace stopline::containment {

std::optional<SystemCall> SystemCall::of(pid_t thread) {
    user_regs_struct r{};
    if (std::size_t size = sizeof r; !process::TracedThread(thread).readRegisterSet(NT_PRSTATUS, &r, size)) {
        return std::nullopt;
    }
    return SystemCall{thread, static_cast<long>(r.orig_rax), {r.rdi, r.rsi, r.rdx, r.r10, r.r8, r.r9}};
}

bool SystemCall::setFirstArgument(std::uint64_t value) const {
    return bool(process::TracedThread(thread).setUserWord(offsetof(user, regs.rdi), value));
}

} // namespace stopline::containment

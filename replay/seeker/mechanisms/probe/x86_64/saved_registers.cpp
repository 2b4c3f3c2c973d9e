#include "replay/seeker/mechanisms/probe/saved_registers.h"

#include "replay/seeker/mechanisms/probe/ptrace_calls.h"

#include <elf.h>
#include <sys/uio.h>
#include <sys/user.h>

namespace stopline::seek {

std::string savedRegistersOf(int thread) {
    constexpr std::uint64_t kDebuggersFlags = 1 << 8 | 1 << 16; // trap and resume
    user_regs_struct general{};
    checkedPtrace({PTRACE_GETREGS, thread, &general});
    general.eflags &= ~kDebuggersFlags;

    constexpr std::size_t kMostBytes = 64 << 10;
    std::string extended(kMostBytes, '\0');
    iovec buffer{extended.data(), extended.size()};
    if (ptraceError({PTRACE_GETREGSET, thread, &buffer, NT_X86_XSTATE}) != 0) {
        checkedPtrace({PTRACE_GETFPREGS, thread, extended.data()});
    }
    extended.resize(buffer.iov_len);
    // The header only tells which parts the processor has needed to save.
    constexpr std::size_t kHeaderBytes = 64;
    extended.erase(sizeof(user_fpregs_struct), kHeaderBytes);
    return extended.append(reinterpret_cast<const char*>(&general), sizeof general);
}

} // namespace stopline::seek

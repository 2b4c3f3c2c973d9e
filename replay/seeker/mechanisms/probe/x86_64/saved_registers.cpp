#include "replay/seeker/mechanisms/probe/saved_registers.h"

#include "gdbmi/base/process/traced_thread.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"

#include <elf.h>
#include <sys/user.h>

namespace stopline::seek {

std::string savedRegistersOf(int thread) {
    constexpr std::uint64_t kDebuggersFlags = 1 << 8 | 1 << 16; // trap and resume
    user_regs_struct general{};
    const process::TracedThread traced(thread);
    std::size_t generalBytes = sizeof general;
    require(traced.readRegisterSet(NT_PRSTATUS, &general, generalBytes));
    general.eflags &= ~kDebuggersFlags;

    constexpr std::size_t kMostBytes = 64 << 10;
    std::string extended(kMostBytes, '\0');
    std::size_t size = extended.size();
    if (!succeeds(traced.readRegisterSet(NT_X86_XSTATE, extended.data(), size))) {
        std::size_t legacyBytes = sizeof(user_fpregs_struct);
        require(traced.readRegisterSet(NT_PRFPREG, extended.data(), legacyBytes));
    }
    extended.resize(size);
    // The header only tells which parts the processor has needed to save.
    constexpr std::size_t kHeaderBytes = 64;
    extended.erase(sizeof(user_fpregs_struct), kHeaderBytes);
    return extended.append(reinterpret_cast<const char*>(&general), sizeof general);
}

} // namespace stopline::seek

#ifdef __aarch64__ // the linter reads this file on other processors too

#include "gdbmi/base/processor/registers.h"

#include "gdbmi/base/processor/aarch64/layout.h"
#include "gdbmi/base/processor/thread_breakpoint.h"

#include <csignal>
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>

namespace stopline::processor {

namespace {

bool transferSet(__ptrace_request request, int thread, long set, const void* bytes, std::size_t size) {
    iovec buffer{const_cast<void*>(bytes), size};
    return ::ptrace(request, thread, set, &buffer) == 0;
}

/// The kernel's user_hwdebug_state, whose header conflicts with libc's.
struct DebugRegisters {
    struct Pair {
        Word address;
        std::uint32_t control;
    };
    std::uint32_t facts; ///< the lowest byte counts the pairs
    Pair pairs[16];
};

} // namespace

bool Registers::read(int thread) {
    int call = -1;
    const bool done =
        transferSet(PTRACE_GETREGSET, thread, NT_PRSTATUS, words, sizeof(elf_gregset_t)) &&
        transferSet(PTRACE_GETREGSET, thread, NT_ARM_TLS, &words[kThreadPointerAt], sizeof(Word)) &&
        transferSet(PTRACE_GETREGSET, thread, NT_ARM_SYSTEM_CALL, &call, sizeof call);
    words[kRunningCallAt] = Word(call);
    return done;
}

// The kernel has moved a thread back to an interrupted system call before it stops. So its number is no
// state.
bool Registers::write(int thread) const {
    return transferSet(PTRACE_SETREGSET, thread, NT_PRSTATUS, words, sizeof(elf_gregset_t)) &&
           transferSet(PTRACE_SETREGSET, thread, NT_ARM_TLS, &words[kThreadPointerAt], sizeof(Word));
}

Word Registers::pc() const {
    return words[kPcAt];
}

Word Registers::threadPointer() const {
    return words[kThreadPointerAt];
}

std::vector<Word> Registers::inDwarfOrder() const {
    return {words, words + kPcAt + 1};
}

long Registers::systemCall() const {
    return long(words[kRunningCallAt]);
}

bool Registers::hasReturnedSince(const Registers& entry) const {
    return pc() == entry.words[kLinkAt] && sp() >= entry.sp();
}

void Registers::setPc(Word pc) {
    words[kPcAt] = pc;
}

// Only the seeker finds addresses for this breakpoint, and this processor has no seeker.
bool setThreadBreakpoint(int /*thread*/, Word /*address*/) {
    return false;
}

// The kernel ends a single step when the caller detaches.
void endDebugging(int thread, Registers&) {
    for (const long set : {NT_ARM_HW_BREAK, NT_ARM_HW_WATCH}) {
        DebugRegisters state{};
        if (transferSet(PTRACE_GETREGSET, thread, set, &state, sizeof state)) {
            const DebugRegisters off{};
            const std::size_t count = std::uint8_t(state.facts);
            transferSet(PTRACE_SETREGSET, thread, set, &off,
                        offsetof(DebugRegisters, pairs) + count * sizeof(DebugRegisters::Pair));
        }
    }
}

// The signal's frame begins with its siginfo_t, and the context follows.
std::optional<bool> returnFromTrapHandler(int thread, Registers& registers) {
    auto& r = registers.words;
    if (r[0] != SIGTRAP || r[1] != r[kStackAt] || r[2] != r[kStackAt] + sizeof(siginfo_t)) {
        return std::nullopt;
    }
    r[kPcAt] = r[kLinkAt];
    return int(::ptrace(PTRACE_PEEKDATA, thread, r[1] + offsetof(siginfo_t, si_code), nullptr)) == TRAP_BRKPT;
}

/// kTrapDistance is 0.
bool isShortInstruction(std::uint8_t) {
    return false;
}

} // namespace stopline::processor

#endif

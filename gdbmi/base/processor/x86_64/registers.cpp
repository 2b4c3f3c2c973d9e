#include "gdbmi/base/processor/registers.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/processor/thread_breakpoint.h"

#include <bit>
#include <cerrno>
#include <csignal>
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/reg.h>
#include <sys/uio.h>
#include <tuple>

namespace stopline::processor {

constexpr Word kTrapFlag = 1 << 8;
constexpr Word kResumeFlag = 1 << 16;

bool Registers::read(int thread) {
    iovec buffer{words, sizeof words};
    return ::ptrace(PTRACE_GETREGSET, thread, long{NT_PRSTATUS}, &buffer) == 0;
}

bool Registers::write(int thread) const {
    iovec buffer{const_cast<elf_greg_t*>(words), sizeof words};
    return ::ptrace(PTRACE_SETREGSET, thread, long{NT_PRSTATUS}, &buffer) == 0;
}

Word Registers::pc() const {
    return words[RIP];
}

Word Registers::threadPointer() const {
    return words[FS_BASE];
}

std::vector<Word> Registers::inDwarfOrder() const {
    const auto& r = words;
    return {r[RAX], r[RDX], r[RCX], r[RBX], r[RSI], r[RDI], r[RBP], r[RSP], r[R8],
            r[R9],  r[R10], r[R11], r[R12], r[R13], r[R14], r[R15], r[RIP]};
}

Word Registers::argument(unsigned index) const {
    STOPLINE_ASSERT(index < 3, "functions and system calls share only three registers of arguments");
    constexpr std::size_t kArguments[] = {RDI, RSI, RDX};
    return words[kArguments[index]];
}

long Registers::systemCall() const {
    return long(words[ORIG_RAX]);
}

bool Registers::entersSystemCall() const {
    return long(words[RAX]) == -ENOSYS;
}

bool Registers::hasReturnedSince(const Registers& entry) const {
    return sp() > entry.sp();
}

bool Registers::passesHardwareBreakpoint() const {
    return (words[EFLAGS] & kResumeFlag) != 0;
}

void Registers::passHardwareBreakpoint() {
    words[EFLAGS] |= kResumeFlag;
}

void Registers::setPc(Word pc) {
    words[RIP] = pc;
}

void Registers::setSparePointer(Word address) {
    words[GS_BASE] = address;
}

Word unguardedPointer(Word saved, Word guard) {
    constexpr int kRotation = 17;
    return std::rotr(saved, kRotation) ^ guard;
}

bool setThreadBreakpoint(int thread, Word address) {
    const auto setDebugRegister = [thread](std::size_t number, Word value) {
        return ::ptrace(PTRACE_POKEUSER, thread, offsetof(user, u_debugreg) + number * sizeof(long), value) ==
               0;
    };
    constexpr std::size_t kStatusRegister = 6;
    constexpr std::size_t kControlRegister = 7;
    constexpr Word kFirstOnExecution = 1;
    if (address == 0) {
        // While the status shows an old hit, gdb takes each signal for a late trap, and discards it.
        return setDebugRegister(kControlRegister, 0) && setDebugRegister(kStatusRegister, 0);
    }
    return setDebugRegister(0, address) && setDebugRegister(kControlRegister, kFirstOnExecution);
}

void endDebugging(int thread, Registers& registers) {
    std::ignore = setThreadBreakpoint(thread, 0);
    registers.words[EFLAGS] &= ~kTrapFlag;
}

std::optional<bool> returnFromTrapHandler(int thread, Registers& registers) {
    constexpr Word kKernelContextBytes = offsetof(ucontext_t, uc_sigmask) + sizeof(Word);
    constexpr long kInt3Trap = 3;
    auto& r = registers.words;
    const Word context = r[RSP] + sizeof(Word);
    if (r[RDI] != SIGTRAP || r[RAX] != 0 || r[RDX] != context || r[RSI] != context + kKernelContextBytes) {
        return std::nullopt;
    }
    r[RIP] = Word(::ptrace(PTRACE_PEEKDATA, thread, r[RSP], nullptr));
    r[RSP] = context;
    const Word trap = context + offsetof(ucontext_t, uc_mcontext.gregs) + REG_TRAPNO * sizeof(greg_t);
    return ::ptrace(PTRACE_PEEKDATA, thread, trap, nullptr) == kInt3Trap;
}

/// push, pop, nop, xchg, the sign extensions, ret and leave.
bool isShortInstruction(std::uint8_t byte) {
    return (byte >= 0x50 && byte <= 0x5f) || (byte >= 0x90 && byte <= 0x99) || byte == 0xc3 || byte == 0xc9;
}

} // namespace stopline::processor

#pragma once

#include "gdbmi/base/processor/processor.h"
#include "tracelib/machine/machine.h"

#include <optional>
#include <sys/procfs.h>
#include <vector>

namespace stopline::processor {

/// The general registers of a stopped thread.
struct Registers {
    elf_greg_t words[ELF_NGREG + machine::kRegistersApart]{}; ///< They begin with ptrace's set NT_PRSTATUS.

    // The caller traces the thread. A failure sets errno.
    [[nodiscard]] bool read(int thread);
    [[nodiscard]] bool write(int thread) const;

    [[nodiscard]] Word pc() const;
    [[nodiscard]] Word sp() const { return inDwarfOrder()[kSp]; }
    [[nodiscard]] Word threadPointer() const;
    /// The general registers, and then the pc.
    [[nodiscard]] std::vector<Word> inDwarfOrder() const;
    /// Returns one of the first three arguments, at the entry of a function or of a system call.
    [[nodiscard]] Word argument(unsigned index) const;
    /// The number of the present system call. It is negative outside a system call.
    [[nodiscard]] long systemCall() const;
    [[nodiscard]] bool entersSystemCall() const;
    /// `entry` has the registers at the first instruction of a function.
    [[nodiscard]] bool hasReturnedSince(const Registers& entry) const;
    /// The next instruction ignores hardware breakpoints, as it does after a hit.
    [[nodiscard]] bool passesHardwareBreakpoint() const;
    void passHardwareBreakpoint();
    void setPc(Word pc);
    /// A register that programs do not use, by which generated code finds memory of its thread.
    void setSparePointer(Word address);
};

/// Decrypts a register that setjmp has saved.
[[nodiscard]] Word unguardedPointer(Word saved, Word guard);

// These functions repair a thread that a dead gdb has left. The caller traces the thread, and writes its
// registers back.

/// Ends its single step, and switches its debug registers off.
void endDebugging(int thread, Registers& registers);
/// Returns from a SIGTRAP handler that has not begun, and tells whether kBreakpoint has raised the signal.
[[nodiscard]] std::optional<bool> returnFromTrapHandler(int thread, Registers& registers);
/// Returns true if an instruction that starts with this byte can end within kTrapDistance.
[[nodiscard]] bool isShortInstruction(std::uint8_t byte);

} // namespace stopline::processor

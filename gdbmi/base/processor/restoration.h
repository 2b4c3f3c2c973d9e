// What saving and restoring a process needs to know of the processor.
#pragma once

#include "gdbmi/base/processor/registers.h"

#include <array>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::processor {

/// The processor's features by which libraries choose their code at the start of a process.
struct Features {
    /// A restored process needs at least these instruction sets. The first entry is the name of the
    /// processor.
    std::vector<std::string> instructions;
    /// A restored process needs exactly these registers, because the loader has sized the area in which it
    /// saves them.
    std::vector<std::string> registers;

    auto fields() { return std::tie(instructions, registers); }
};
[[nodiscard]] Features features();
/// This host can hold the memory and the registers of a process that had these Features::instructions.
[[nodiscard]] bool hasLayoutOf(const std::vector<std::string>& instructions);

extern const std::string_view kVdsoPrefix; ///< The names of the vDSO's functions begin with it.
/// The code in the vDSO to which the kernel lets signal handlers return. Empty if libc has that code.
extern const std::string_view kVdsoSignalReturn;

extern const std::string_view kSystemCall; ///< These are the bytes of the system call instruction.
/// This is DWARF's number of the register in which that instruction leaves the flags.
extern const unsigned kFlagsOfSystemCall;
/// The code of a function that passes its first three arguments to this system call.
[[nodiscard]] std::string systemCallFunction(long number);

/// Makes a stopped thread execute the kSystemCall at `pc` next.
void prepareSystemCall(Registers& registers, Word pc, long number, const std::array<Word, 6>& arguments);
[[nodiscard]] long systemCallResult(const Registers& registers);
/// Makes a stopped thread enter a function. It returns to the address at its stack pointer, if that is 0.
void prepareEntry(Registers& registers, Word function, Word argument, Word stack, Word threadPointer);

} // namespace stopline::processor

// What saving and restoring a process needs to know of the processor.
#pragma once

#include "gdbmi/base/processor/registers.h"

#include <array>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::processor {

/// Libraries choose their code by these at the start of a process.
struct Features {
    std::vector<std::string> instructions; ///< a restored process needs at least the same
    /// It needs exactly the same, because the loader has sized the area in which it saves them.
    std::vector<std::string> registers;

    auto fields() { return std::tie(instructions, registers); }
};
[[nodiscard]] Features features();

extern const std::string_view kSystemCall; ///< the instruction
extern const unsigned kFlagsOfSystemCall;  ///< DWARF's number of the register in which it leaves the flags
/// The code of a function that passes its first three arguments to this system call.
[[nodiscard]] std::string systemCallFunction(long number);

/// Makes a stopped thread execute the kSystemCall at `pc` next.
void prepareSystemCall(Registers& registers, Word pc, long number, const std::array<Word, 6>& arguments);
[[nodiscard]] long systemCallResult(const Registers& registers);
/// Makes a stopped thread enter a function that does not return.
void prepareEntry(Registers& registers, Word function, Word argument, Word stack, Word threadPointer);

} // namespace stopline::processor

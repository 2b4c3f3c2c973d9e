// Finds the atomic instructions whose results depend on the order of threads.
#pragma once

#include "tracelib/machine/detour.h"

namespace stopline::machine {

struct AtomicInstruction {
    enum class Kind : std::uint8_t { Add, Exchange, CompareExchange };
    static constexpr std::uint8_t kNoRegister = 16;
    static constexpr std::uint8_t kNextInstruction = 17;

    /// Registers have the numbers of their encoding.
    struct Operand {
        std::uint8_t base = kNoRegister;
        std::uint8_t index = kNoRegister;
        std::uint8_t shift = 0;
        std::int32_t displacement = 0;

        friend bool operator==(const Operand&, const Operand&) = default;
    };

    Kind kind = Kind::Add;
    std::uint8_t bytes = 0; ///< This is the size of the operand.
    std::uint8_t source = 0;
    Operand memory;
};
/// Decodes the memory operand of the instruction with which `code` begins. Returns nothing for a register, or
/// an address with a prefix.
[[nodiscard]] std::optional<AtomicInstruction::Operand> memoryOperandOf(Code code);
/// Decodes an atomic instruction. Returns nothing for any other one, for the locked instructions that return
/// no value, and for rare forms.
[[nodiscard]] std::optional<AtomicInstruction> decodeAtomic(Code code);
/// Makes a quick test without decoding. The bytes of an exchange are common in other instructions.
[[nodiscard]] bool mayHaveAtomics(Code code, bool exchangesToo);

struct AtomicSite {
    std::size_t offset = 0; ///< `offset` and `load` count from the start of the function.
    /// This is the load before a loop that repeats this compare-exchange until it succeeds.
    std::optional<std::size_t> load;
    AtomicInstruction instruction;
    bool isTested = false;   ///< A comparison or a branch follows at once.
    bool isStore = false;    ///< This is an exchange whose old value appears to be unused.
    bool decrements = false; ///< It appears to add the constant -1 to 4 bytes.
};
/// `starts` has the offsets of all instructions of the function. Returns nothing unless number `index` is an
/// atomic one that can take a detour.
[[nodiscard]] std::optional<AtomicSite> examineAtomic(Code function, std::span<const std::uint32_t> starts,
                                                      std::size_t index);

} // namespace stopline::machine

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
    std::uint8_t bytes = 0; ///< of the operand
    std::uint8_t source = 0;
    Operand memory;
};
/// Of the instruction with which `code` begins. Nothing for a register, or an address with a prefix.
[[nodiscard]] std::optional<AtomicInstruction::Operand> memoryOperandOf(Code code);
/// Nothing also for the locked instructions that return no value, and for rare forms.
[[nodiscard]] std::optional<AtomicInstruction> decodeAtomic(Code code);
/// A quick test without decoding. The bytes of an exchange are common in other instructions.
[[nodiscard]] bool mayHaveAtomics(Code code, bool exchangesToo);

struct AtomicSite {
    std::size_t offset = 0; ///< in the function, as the next one
    /// Of the load before a loop that repeats this compare-exchange until it succeeds.
    std::optional<std::size_t> load;
    AtomicInstruction instruction;
    bool isTested = false;   ///< a comparison or a branch follows at once
    bool isStore = false;    ///< an exchange whose old value appears to be unused
    bool decrements = false; ///< it appears to add the constant -1 to 4 bytes
};
/// `starts` has the offsets of all instructions of the function. Nothing unless number `index` is an atomic
/// one that can take a detour.
[[nodiscard]] std::optional<AtomicSite> examineAtomic(Code function, std::span<const std::uint32_t> starts,
                                                      std::size_t index);

} // namespace stopline::machine

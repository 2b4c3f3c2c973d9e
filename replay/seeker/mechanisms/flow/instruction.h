// Decoded instructions. The folder of the processor implements this file and flow.h.
#pragma once

#include "replay/seeker/mechanisms/flow/location.h"

#include <optional>
#include <string_view>
#include <vector>

namespace stopline::flow {

/// An operand as the instruction names it.
struct Argument {
    enum class Kind : std::uint8_t { Register, Memory, Immediate };
    Kind kind = Kind::Register;
    /// The register itself, or the base of an address. It is zero if there is none that is modelled.
    Location base = 0;
    std::uint64_t size = 0;
    std::uint64_t constant = 0; ///< the immediate, or the displacement, which includes the pc
    Location index = 0;
    std::uint64_t scale = 1;
    bool threadLocal = false;
    bool broadcast = false;      ///< one element of memory serves all lanes
    std::uint16_t usedBytes = 0; ///< a scalar instruction uses only a part of a vector register
    std::uint16_t elementBytes = 0;
    // Neither is set for an address that is only computed or prefetched.
    bool reads = false;
    bool writes = false;
};

/// A memory operand whose elements are accessed one by one, as far as a mask selects them.
struct Lanes {
    Location mask = 0; ///< it has a bit for each lane; a vector register has a sign for each
    std::uint64_t count = 0;
    std::uint64_t bytes = 0; ///< of an element
    std::uint64_t stride = 0;
    std::uint64_t indexBytes = 0; ///< of an element of Argument::index, if that is a vector
    bool isPacked = false;        ///< the selected elements lie in a row
};

struct Instruction {
    enum class Branch : std::uint8_t { None, Jump, Call, Return };
    /// What becomes of the condition flags. Kept: some of them may survive.
    enum class Flags : std::uint8_t { Kept, Read, Replaced };

    std::uint64_t address = 0;
    std::uint64_t next = 0;
    std::string name;                ///< without prefixes
    std::vector<Argument> arguments; ///< the destination first, without the mask
    std::vector<Argument> implicitReads;
    std::vector<Argument> implicitWrites;
    Branch branch = Branch::None;
    Flags flags = Flags::Read;
    bool fallsThrough = true; ///< `next` can follow it
    bool repeated = false;    ///< it is a loop by itself
    Location mask = 0;        ///< the register that selects lanes
    bool zeroesMasked = false;
    std::uint64_t vectorBytes = 0; ///< of its widest vector
    std::optional<Lanes> lanes;    ///< of access()

    /// Returns the target of a direct jump or call, and otherwise 0.
    [[nodiscard]] std::uint64_t target() const;
    /// The first argument in memory. Null unless it is read or written.
    [[nodiscard]] const Argument* access() const;
};

struct Encoding;

/// Decodes machine code. It has no state.
class Decoder {
  public:
    /// The first instruction of `code`. Nothing if it is invalid.
    [[nodiscard]] std::optional<Instruction> decode(std::string_view code, std::uint64_t address,
                                                    Encoding* encoding = nullptr) const;
    /// `code` ends at address `end`. The address of its last instruction if that is a call, or else 0.
    [[nodiscard]] std::uint64_t callBefore(std::string_view code, std::uint64_t end) const;
};

} // namespace stopline::flow

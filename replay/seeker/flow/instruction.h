// Decoded instructions. The folder of the processor implements this file and flow.h.
#pragma once

#include "replay/seeker/flow/location.h"

#include <optional>
#include <string_view>
#include <vector>

namespace stopline::flow {

/// An operand as the instruction names it.
struct Argument {
    enum class Kind : std::uint8_t { Register, Memory, Immediate };
    Kind kind = Kind::Register;
    Location base = 0; ///< the register itself, or the base of an address; 0: none that is modelled
    std::uint64_t size = 0;
    std::uint64_t constant = 0; ///< the immediate, or the displacement, which includes the pc
    Location index = 0;
    std::uint64_t scale = 1;
    bool threadLocal = false;
    bool broadcast = false; ///< one element of memory serves all lanes
    // Neither is set for an address that is only computed or prefetched. Both are unreliable for vector
    // registers.
    bool reads = false;
    bool writes = false;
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

    /// Of a direct jump or call; otherwise 0.
    [[nodiscard]] std::uint64_t target() const;
};

/// What the encoding alone tells of an instruction that the decoder does not know.
struct Outline {
    std::uint64_t length = 0; ///< 0: unknown
    /// The first location and the bytes of each range of registers.
    std::vector<std::pair<Location, std::uint64_t>> mayWrite;
};
[[nodiscard]] Outline outlineOf(std::string_view code);

class Decoder {
  public:
    Decoder();
    ~Decoder();
    Decoder(const Decoder&) = delete;
    Decoder& operator=(const Decoder&) = delete;

    /// The first instruction of `code`. Nothing if it is unknown.
    [[nodiscard]] std::optional<Instruction> decode(std::string_view code, std::uint64_t address) const;
    /// `code` ends at address `end`. The address of its last instruction if that is a call, or else 0.
    [[nodiscard]] std::uint64_t callBefore(std::string_view code, std::uint64_t end) const;

  private:
    std::size_t m_handle = 0;
};

} // namespace stopline::flow

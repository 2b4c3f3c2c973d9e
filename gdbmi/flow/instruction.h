// x86-64 instructions, decoded by Capstone.
#pragma once

#include "gdbmi/flow/location.h"

#include <optional>
#include <string_view>
#include <vector>

namespace stopline::flow {

inline constexpr std::uint64_t kLongestInstruction = 15;

/// An operand as the instruction names it.
struct Argument {
    enum class Kind : std::uint8_t { Register, Memory, Immediate };
    Kind kind = Kind::Register;
    Location base = 0; ///< the register itself, or the base of an address; 0: none that is modelled
    std::uint64_t size = 0;
    std::uint64_t constant = 0; ///< the immediate, or the displacement, which includes rip
    Location index = 0;
    std::uint64_t scale = 1;
    bool threadLocal = false;
    bool broadcast = false; ///< one element of memory serves all lanes
};

struct Instruction {
    enum class Branch : std::uint8_t { None, Jump, Call, Return };

    std::uint64_t address = 0;
    std::uint64_t next = 0;
    std::string name;                ///< without prefixes
    std::vector<Argument> arguments; ///< in Intel's order, without the mask
    std::vector<Argument> implicitReads;
    std::vector<Argument> implicitWrites;
    Branch branch = Branch::None;
    bool repeated = false; ///< by a rep prefix
    Location mask = 0;     ///< of AVX-512
    bool zeroesMasked = false;

    /// Of a direct jump or call; otherwise 0.
    [[nodiscard]] std::uint64_t target() const;
};

class Decoder {
  public:
    Decoder();
    ~Decoder();
    Decoder(const Decoder&) = delete;
    Decoder& operator=(const Decoder&) = delete;

    /// The first instruction of `code`. Nothing if Capstone does not know it.
    [[nodiscard]] std::optional<Instruction> decode(std::string_view code, std::uint64_t address) const;

  private:
    std::size_t m_handle = 0;
};

} // namespace stopline::flow

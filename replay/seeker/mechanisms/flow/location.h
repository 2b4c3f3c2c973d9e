// One address space for the memory and the registers of a thread, so that a range of bytes can name a
// variable, a register or a vector lane.
#pragma once

#include "gdbmi/base/processor/processor.h"

namespace stopline::flow {

using Location = std::uint64_t;

/// Registers lie at addresses that no memory can have.
inline constexpr Location kRegisters = Location{1} << 63;
inline constexpr Location kRegisterBytes = 64;

/// By DWARF's number. The 32 places after the general registers are for the processor's own use.
[[nodiscard]] constexpr Location generalRegister(unsigned number) {
    return kRegisters + number * kRegisterBytes;
}
[[nodiscard]] constexpr Location vectorRegister(unsigned number) {
    return generalRegister(64 + number);
}

[[nodiscard]] constexpr bool isRegister(Location at) {
    return at >= kRegisters;
}
[[nodiscard]] constexpr bool isGeneral(Location at) {
    return at >= kRegisters && at < generalRegister(32);
}
[[nodiscard]] constexpr bool isVector(Location at) {
    return at >= vectorRegister(0);
}

/// The state of a thread before an instruction.
class Machine {
  public:
    virtual ~Machine() = default;
    /// Always `size` bytes. Those that cannot be read are zero.
    [[nodiscard]] virtual std::string read(Location at, std::uint64_t size) const = 0;

    /// Reads a little-endian number of up to 8 bytes.
    [[nodiscard]] std::uint64_t number(Location at, std::uint64_t size = 8) const {
        std::uint64_t value = 0;
        read(at, size).copy(reinterpret_cast<char*>(&value), sizeof value);
        return value;
    }
};

/// A machine whose registers and memory are all zero.
class BlankMachine : public Machine {
  public:
    [[nodiscard]] std::string read(Location /*at*/, std::uint64_t size) const override {
        std::string zeros(size, '\0');
        return zeros;
    }
};

} // namespace stopline::flow

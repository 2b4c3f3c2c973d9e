// One address space for the memory and the registers of an x86-64 thread, so that a range of bytes can name a
// variable, a register or a vector lane.
#pragma once

#include <cstdint>
#include <string>

namespace stopline::flow {

using Location = std::uint64_t;

/// Registers lie at addresses that no memory can have.
inline constexpr Location kRegisters = Location{1} << 63;
inline constexpr Location kRegisterBytes = 64;

/// In DWARF's order: rax, rdx, rcx, rbx, rsi, rdi, rbp, rsp, r8 to r15.
[[nodiscard]] constexpr Location generalRegister(unsigned number) {
    return kRegisters + number * kRegisterBytes;
}
[[nodiscard]] constexpr Location maskRegister(unsigned number) {
    return generalRegister(24 + number);
}
[[nodiscard]] constexpr Location vectorRegister(unsigned number) {
    return generalRegister(32 + number);
}

inline constexpr Location kRax = generalRegister(0);
inline constexpr Location kRdx = generalRegister(1);
inline constexpr Location kRcx = generalRegister(2);
inline constexpr Location kRsi = generalRegister(4);
inline constexpr Location kRdi = generalRegister(5);
inline constexpr Location kRbp = generalRegister(6);
inline constexpr Location kRsp = generalRegister(7);
inline constexpr Location kFlags = generalRegister(16);
inline constexpr Location kThreadPointer = generalRegister(17);

[[nodiscard]] constexpr bool isRegister(Location at) {
    return at >= kRegisters;
}
[[nodiscard]] constexpr bool isGeneral(Location at) {
    return at >= kRegisters && at < kFlags;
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

    /// Little-endian, of up to 8 bytes.
    [[nodiscard]] std::uint64_t number(Location at, std::uint64_t size = 8) const {
        std::uint64_t value = 0;
        read(at, size).copy(reinterpret_cast<char*>(&value), sizeof value);
        return value;
    }
};

} // namespace stopline::flow

// Encodes the few instructions that translated code adds.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>

namespace stopline::translation {

/// The registers are numbered as in instructions. The upper eight have no names here.
enum Register : std::uint8_t { Rax, Rcx, Rdx, Rbx, Rsp, Rbp, Rsi, Rdi, NoRegister = 16 };

[[nodiscard]] constexpr Register fromDwarf(unsigned number) {
    constexpr Register kLower[] = {Rax, Rdx, Rcx, Rbx, Rsi, Rdi, Rbp, Rsp};
    return number < std::size(kLower) ? kLower[number] : Register(number);
}

struct MemoryOperand {
    static constexpr std::uint8_t kFs = 0x64;
    static constexpr std::uint8_t kGs = 0x65;

    Register base = NoRegister;
    std::int64_t displacement = 0; ///< with `relative`: the address itself
    Register index = NoRegister;
    std::uint8_t scaleBits = 0;
    std::uint8_t segment = 0; ///< its prefix
    bool relative = false;    ///< to the instruction pointer

    friend bool operator==(const MemoryOperand&, const MemoryOperand&) = default;
    [[nodiscard]] static MemoryOperand near(std::uint64_t address) {
        return {NoRegister, std::int64_t(address), NoRegister, 0, 0, true};
    }
    [[nodiscard]] MemoryOperand plus(std::int64_t bytes) const {
        MemoryOperand moved = *this;
        moved.displacement += bytes;
        return moved;
    }
};

/// Appends to the code that starts at `origin`. All addresses are those that the code will have in the
/// process.
class Assembler {
  public:
    using Bytes = std::initializer_list<int>;
    static constexpr int kTrap = 0xcc;
    static constexpr int kJump = 0xe9;
    static constexpr std::uint64_t kJumpBytes = 5;

    explicit Assembler(std::uint64_t origin) : m_origin(origin) {}

    [[nodiscard]] std::uint64_t here() const { return m_origin + m_code.size(); }
    [[nodiscard]] std::string_view from(std::uint64_t address) const {
        return std::string_view(m_code).substr(address - m_origin);
    }
    void overwrite(std::uint64_t address, std::string_view bytes);

    void emit(Bytes bytes);
    void emit(std::string_view bytes) { m_code += bytes; }
    void number(std::uint64_t value, std::size_t bytes);
    /// `reg` can also extend the opcode. A relative operand must not be followed by an immediate.
    void withMemory(bool wide, Bytes opcode, int reg, const MemoryOperand& memory);
    void withRegisters(Bytes opcode, int reg, Register other);

    void load(Register to, const MemoryOperand& from) { withMemory(true, {0x8b}, to, from); }
    void store(const MemoryOperand& to, Register from) { withMemory(true, {0x89}, from, to); }
    void address(Register to, const MemoryOperand& of) { withMemory(true, {0x8d}, to, of); }
    void move(Register to, Register from) { withRegisters({0x8b}, to, from); }
    void set(Register to, std::uint64_t value);
    void push(Register value);
    /// Changes no flags.
    void moveStack(std::int64_t bytes) { address(Rsp, {Rsp, bytes}); }

    /// These return the end of the jump, for aim() or aimShort().
    std::uint64_t jump(Bytes opcode = {kJump});
    std::uint64_t shortJump(int opcode);
    void aim(std::uint64_t jumpEnd, std::uint64_t target);
    /// Aims a short jump at the next instruction.
    void aimShort(std::uint64_t jumpEnd);
    /// A breakpoint instruction with the room to become a jump. Returns its address.
    std::uint64_t openLink();

  private:
    std::uint64_t m_origin;
    std::string m_code;
};

/// Returns the bytes in little-endian order.
[[nodiscard]] std::string bytesOf(std::uint64_t value, std::size_t bytes);

} // namespace stopline::translation

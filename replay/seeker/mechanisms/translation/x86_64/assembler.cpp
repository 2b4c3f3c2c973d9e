#include "replay/seeker/mechanisms/translation/x86_64/assembler.h"

#include "gdbmi/base/diagnostics/assertion.h"

namespace stopline::translation {

namespace {

constexpr int kRex = 0x40;
constexpr int kRexWide = 8;

int highBit(int reg) {
    return reg != NoRegister ? reg >> 3 : 0;
}

} // namespace

std::string bytesOf(std::uint64_t value, std::size_t bytes) {
    return {reinterpret_cast<const char*>(&value), bytes};
}

void Assembler::overwrite(std::uint64_t address, std::string_view bytes) {
    STOPLINE_ASSERT(address >= m_origin && address + bytes.size() <= here(), "only emitted code can change");
    bytes.copy(&m_code[address - m_origin], bytes.size());
}

void Assembler::emit(Bytes bytes) {
    for (const int byte : bytes) {
        m_code += char(byte);
    }
}

void Assembler::number(std::uint64_t value, std::size_t bytes) {
    m_code += bytesOf(value, bytes);
}

void Assembler::withMemory(bool wide, Bytes opcode, int reg, const MemoryOperand& memory) {
    constexpr int kHasSib = 4;
    constexpr int kNoBase = 5;
    if (memory.segment != 0) {
        emit({memory.segment});
    }
    if (const int rex =
            (wide ? kRexWide : 0) | highBit(reg) << 2 | highBit(memory.index) << 1 | highBit(memory.base);
        rex != 0) {
        emit({kRex | rex});
    }
    emit(opcode);
    const int field = (reg & 7) << 3;
    if (memory.relative) {
        emit({field | kNoBase});
        number(std::uint64_t(memory.displacement) - (here() + 4), 4);
        return;
    }
    const bool isShort = memory.base != NoRegister && memory.displacement == std::int8_t(memory.displacement);
    int mode = 0;
    if (memory.base != NoRegister) {
        mode = isShort ? 0x40 : 0x80;
    }
    if (memory.index == NoRegister && memory.base != NoRegister && (memory.base & 7) != kHasSib) {
        emit({mode | field | (memory.base & 7)});
    } else {
        emit({mode | field | kHasSib, memory.scaleBits << 6 |
                                          (memory.index != NoRegister ? memory.index & 7 : Rsp) << 3 |
                                          (memory.base != NoRegister ? memory.base & 7 : kNoBase)});
    }
    number(std::uint64_t(memory.displacement), isShort ? 1 : 4);
}

void Assembler::withRegisters(Bytes opcode, int reg, Register other) {
    emit({kRex | kRexWide | highBit(reg) << 2 | highBit(other)});
    emit(opcode);
    emit({0xc0 | (reg & 7) << 3 | (other & 7)});
}

void Assembler::set(Register to, std::uint64_t value) {
    emit({kRex | kRexWide | highBit(to), 0xb8 | (to & 7)});
    number(value, 8);
}

void Assembler::push(Register value) {
    emit({kRex | highBit(value), 0x50 | (value & 7)});
}

std::uint64_t Assembler::jump(Bytes opcode) {
    emit(opcode);
    number(0, 4);
    return here();
}

std::uint64_t Assembler::shortJump(int opcode) {
    emit({opcode, 0});
    return here();
}

void Assembler::aim(std::uint64_t jumpEnd, std::uint64_t target) {
    overwrite(jumpEnd - 4, bytesOf(target - jumpEnd, 4));
}

void Assembler::aimShort(std::uint64_t jumpEnd) {
    STOPLINE_ASSERT(here() - jumpEnd <= INT8_MAX, "a short jump reaches its target");
    overwrite(jumpEnd - 1, bytesOf(here() - jumpEnd, 1));
}

std::uint64_t Assembler::openLink() {
    return jump({kTrap}) - kJumpBytes;
}

} // namespace stopline::translation

#include "replay/seeker/mechanisms/translation/x86_64/sample_writer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"
#include "replay/seeker/mechanisms/translation/flag_sampling.h"
#include "replay/seeker/mechanisms/translation/x86_64/trace_writer.h"

namespace stopline::translation {

namespace {

MemoryOperand sampleField(std::size_t offset) {
    return {NoRegister, std::int64_t(offset), NoRegister, 0, MemoryOperand::kGs};
}

/// The length field of a VEX or EVEX prefix.
int vectorLengthCode(std::uint32_t bytes) {
    if (bytes <= 16) {
        return 0;
    }
    return bytes <= 32 ? 1 : 2;
}

} // namespace

Sampling::Part flagsPart() {
    return {flow::kFlags, sizeof(std::uint32_t)};
}

SampleWriter::SampleWriter(Translation& translation, const SourceInstruction& instruction, Register scratch)
    : m_translation(translation), m_code(translation.code), m_instruction(instruction), m_scratch(scratch) {
    STOPLINE_ASSERT(scratch > Rdi && (scratch & 7) != Rsp, "the prefixes are those of an upper register");
}

MemoryOperand SampleWriter::next() const {
    return {m_scratch, m_offset, NoRegister, 0, MemoryOperand::kGs};
}

void SampleWriter::before(const Sampling& sampling) {
    m_code.load(m_scratch, sampleField(offsetof(SampleStream, position)));
    m_code.withMemory(false, {0xc7}, 0, next()); // mov
    m_code.number(sampling.site, sizeof sampling.site);
    m_code.store(m_translation.spill(Translation::Second), Rax);
    m_code.emit({0xa1}); // mov eax, [address]
    m_code.number(kNextTicket, sizeof kNextTicket);
    m_code.withMemory(false, {0x89}, Rax, next().plus(offsetof(SampleHeader, epoch)));
    m_code.load(Rax, {NoRegister, 0, NoRegister, 0, MemoryOperand::kFs});
    m_code.store(sampleField(offsetof(SampleStream, threadPointer)), Rax);
    m_code.load(Rax, m_translation.spill(Translation::Second));
    m_offset = sizeof(SampleHeader);
    for (const Sampling::Part& part : sampling.before) {
        write(part);
    }
}

void SampleWriter::after(const Sampling& sampling) {
    const MemoryOperand position = sampleField(offsetof(SampleStream, position));
    m_code.load(m_scratch, position);
    for (const Sampling::Part& part : sampling.after) {
        write(part);
    }
    m_code.address(m_scratch, {m_scratch, m_offset});
    m_code.store(position, m_scratch);
    m_code.move(m_scratch, Rcx);
    m_code.withMemory(false, {0x0f, 0xb6}, Rcx, position.plus(2)); // movzx
    m_code.emit({0xe3, 2, 0xeb, 1});                               // jrcxz to the trap; jmp behind it
    m_translation.traps[m_code.here()] = {TrapSite::Kind::FullStream};
    m_code.emit({Assembler::kTrap});
    m_code.move(Rcx, m_scratch);
}

void SampleWriter::advanceEpoch() {
    m_translation.saveFlags(m_scratch);
    m_code.set(m_scratch, kNextTicket);
    m_code.emit({0xf0});
    m_code.withMemory(false, {0xff}, 0, {m_scratch}); // lock inc
    m_translation.restoreFlags(m_scratch);
}

void SampleWriter::write(const Sampling::Part& part) {
    const auto numberFrom = [&part](flow::Location first) {
        return int((part.at - first) / flow::kRegisterBytes);
    };
    if (part.at == Sampling::Part::kMemory) {
        writeMemory(part.bytes);
    } else if (flow::isVector(part.at)) {
        writeVector(numberFrom(flow::vectorRegister(0)), part.bytes);
    } else if (flow::isGeneral(part.at)) {
        m_code.store(next(), fromDwarf(unsigned(numberFrom(flow::kRegisters))));
    } else if (part.at == flow::kFlags) {
        m_code.store(m_translation.spill(Translation::Second), Rax);
        m_code.emit({0x9f, 0x0f, 0x90, 0xc0}); // lahf; seto al
        m_code.store(next(), Rax);
        m_code.load(Rax, m_translation.spill(Translation::Second));
    } else {
        STOPLINE_ASSERT(part.at >= flow::kFirstMask && (part.bytes == 2 || part.bytes == 8), "it is a mask");
        m_code.emit({MemoryOperand::kGs, 0xc4, 0xc1, part.bytes == 2 ? 0x78 : 0xf8, 0x91, // kmovw or kmovq
                     0x80 | numberFrom(flow::kFirstMask) << 3 | (m_scratch & 7)});
        m_code.number(std::uint64_t(m_offset), 4);
    }
    m_offset += part.room();
}

void SampleWriter::writeMemory(std::uint32_t bytes) {
    STOPLINE_ASSERT(bytes % 4 == 0, "the operand consists of numbers");
    const MemoryOperand& memory = m_instruction.memory.value();
    m_code.store(m_translation.spill(Translation::First), Rcx);
    m_code.store(m_translation.spill(Translation::Second), Rax);
    memory.relative ? m_code.set(Rcx, Address(memory.displacement)) : m_code.address(Rcx, memory);
    if (memory.segment == MemoryOperand::kFs) {
        m_code.load(Rax, {NoRegister, 0, NoRegister, 0, MemoryOperand::kFs});
        m_code.address(Rcx, {Rcx, 0, Rax});
    }
    m_code.store(next(), Rcx);
    for (std::int64_t offset = 0; offset < bytes; offset += 8) {
        m_code.withMemory(bytes - offset >= 8, {0x8b}, Rax, {Rcx, offset});
        m_code.store(next().plus(8 + offset), Rax);
    }
    m_code.load(Rax, m_translation.spill(Translation::Second));
    m_code.load(Rcx, m_translation.spill(Translation::First));
}

/// It stores at least 16 bytes. The next part overwrites the surplus.
void SampleWriter::writeVector(int number, std::uint32_t bytes) {
    const int length = vectorLengthCode(bytes);
    if (length == 0 && number < 16 &&
        (m_instruction.opcode >= 0 || m_instruction.bytes[m_instruction.opcodeOffset] == 0x0f)) {
        m_code.withMemory(false, {0x0f, 0x11}, number, next()); // movups
        return;
    }
    m_code.emit({MemoryOperand::kGs});
    if (length == 2 || number >= 16) {
        m_code.emit({0x62, 0x41 | (~number & 8) << 4 | (~number & 16), 0x7c, 0x08 | length << 5});
    } else {
        m_code.emit({0xc4, 0x41 | (~number & 8) << 4, 0x78 | length << 2});
    }
    m_code.emit({0x11, 0x80 | (number & 7) << 3 | (m_scratch & 7)}); // vmovups
    m_code.number(std::uint64_t(m_offset), 4);
}

} // namespace stopline::translation

#include "replay/seeker/mechanisms/translation/x86_64/array_writer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/translation/x86_64/lane_writer.h"
#include "replay/seeker/mechanisms/translation/x86_64/trace_writer.h"

#include <bit>

namespace stopline::translation {

namespace {

MemoryOperand savedField(std::uint32_t pointer, std::size_t offset) {
    return {Rax, std::int64_t(PointerTable::offsetOf(pointer) + offset)};
}

} // namespace

void ArrayWriter::loadTable(Register to) {
    Assembler& code = m_translation.code;
    code.emit({0xb8 | to}); // mov
    code.number(PointerTable::kFirst >> PointerTable::kSizeBits, 4);
    code.emit({0x66});
    code.withMemory(false, {0x8b}, to,
                    {NoRegister, m_translation.control.slotOffset, NoRegister, 0, MemoryOperand::kFs});
    code.emit({0xc4, 0xe3, 0xfb, 0xf0, 0xc0 | to << 3 | to, 64 - PointerTable::kSizeBits}); // rorx
}

void ArrayWriter::loadAddress(const Stub& stub, Register to) {
    stub.block != NoRegister ? m_translation.code.move(to, stub.block)
                             : loadAccessed(m_translation, *stub.instruction, to);
}

void ArrayWriter::save(const PointerSave& save) {
    Assembler& code = m_translation.code;
    const auto field = [&save](std::size_t offset) { return savedField(save.pointer, offset); };
    code.store(m_translation.spill(Translation::First), Rcx);
    code.store(m_translation.spill(Translation::Second), Rax);
    const Register from = fromDwarf(save.from.reg);
    save.from.offset != 0 ? code.load(Rcx, {from, save.from.offset}) : code.move(Rcx, from);
    loadTable(Rax);
    code.store(field(offsetof(SavedPointer, value)), Rcx);
    code.store(field(offsetof(SavedPointer, sp)), Rsp);
    if (save.hasWindow) {
        constexpr std::uint32_t kMixer = 0x9e37'79b9;
        code.set(Rcx, std::uint32_t(save.pointer * kMixer));
        code.emit({0xf2});
        code.withRegisters({0x0f, 0x38, 0xf1}, Rcx, Rsp); // crc32
        if (save.frame) {
            code.emit({0xf2});
            code.withMemory(true, {0x0f, 0x38, 0xf1}, Rcx, {fromDwarf(save.frame->reg), -save.frame->offset});
        }
        code.emit({0x0f, 0xb7, 0xc9}); // movzx ecx, cx
        code.address(Rcx, {Rcx, 0, Rcx});
        code.address(Rcx, {Rax, 0, Rcx, 3});
        code.store(field(offsetof(SavedPointer, cached)), Rcx);
        code.load(Rcx, {Rcx, offsetof(Window, begin)});
        code.store(field(offsetof(SavedPointer, window.begin)), Rcx);
        code.load(Rcx, field(offsetof(SavedPointer, cached)));
        code.load(Rcx, {Rcx, offsetof(Window, bytes)});
        code.store(field(offsetof(SavedPointer, window.bytes)), Rcx);
    }
    code.load(Rax, m_translation.spill(Translation::Second));
    code.load(Rcx, m_translation.spill(Translation::First));
}

/// The scratch register has the address. The carry flag is set if its first and last byte lie in the window.
void ArrayWriter::compare(const ArrayCheck& check, const TrapSite& site, Stub& stub) {
    constexpr int kSubtract = 0x2b;
    constexpr int kCompare = 0x3b;
    Assembler& code = m_translation.code;
    const Register scratch = site.scratch;
    const auto withWindow = [&](int opcode, std::size_t field) {
        if (check.kind == ArrayCheck::Kind::OfPointer) {
            return code.withMemory(true, {opcode}, scratch,
                                   savedField(check.source, offsetof(SavedPointer, window) + field));
        }
        code.withMemory(true, {opcode}, scratch, MemoryOperand::near(code.here()));
        stub.fields.emplace_back(code.here(), field);
    };
    const bool usesTable = check.kind >= ArrayCheck::Kind::FromPointer;
    if (usesTable) {
        code.store(m_translation.spill(Translation::Second), Rax);
        loadTable(Rax);
    }
    if (check.kind == ArrayCheck::Kind::FromPointer) {
        code.withMemory(true, {kSubtract}, scratch, savedField(check.source, offsetof(SavedPointer, value)));
    } else if (check.kind == ArrayCheck::Kind::FromRegister) {
        fromDwarf(check.source) == scratch
            ? code.withMemory(true, {kSubtract}, scratch, m_translation.spill(Translation::Scratch))
            : code.withRegisters({kSubtract}, scratch, fromDwarf(check.source));
    }
    withWindow(kSubtract, offsetof(Window, begin));
    withWindow(kCompare, offsetof(Window, bytes));
    const Address outside = code.shortJump(0x73); // jae
    code.address(scratch, check.block ? MemoryOperand{scratch, -1, site.size,
                                                      std::uint8_t(std::countr_zero(check.unit))}
                                      : MemoryOperand{scratch, std::int64_t(site.alarm.bytes) - 1});
    withWindow(kCompare, offsetof(Window, bytes));
    code.aimShort(outside);
    if (usesTable) {
        code.load(Rax, m_translation.spill(Translation::Second));
    }
}

void ArrayWriter::check(const ArrayCheck& check, const SourceInstruction& instruction, TrapSite site,
                        bool keepsFlags) {
    Assembler& code = m_translation.code;
    Stub stub{0, &instruction, check.block ? fromDwarf(check.block->pointer) : NoRegister, code.here()};
    site.size = check.block ? fromDwarf(check.block->count) : NoRegister;
    site.alarm.array = check.id;
    if (keepsFlags) {
        m_translation.saveFlags(site.scratch);
    }
    site.alarm.bypass = code.here();
    const Address bypassEnd = code.shortJump(0xa8); // test al, which one byte turns into a jump
    loadAddress(stub, site.scratch);
    compare(check, site, stub);
    stub.jumpEnd = code.jump({0x0f, 0x83}); // jae
    code.aimShort(bypassEnd);
    if (keepsFlags) {
        m_translation.restoreFlags(site.scratch);
    }
    m_translation.traps[stub.start] = site;
    m_stubs.push_back(std::move(stub));
}

void ArrayWriter::writeStubs() {
    Assembler& code = m_translation.code;
    for (const Stub& stub : m_stubs) {
        const TrapSite site = m_translation.traps.extract(stub.start).mapped();
        m_translation.origins.push_back({code.here(), site.source, site.scratch});
        code.aim(stub.jumpEnd, code.here());
        loadAddress(stub, site.scratch);
        const Address trap = code.here();
        m_translation.traps[trap] = site;
        code.emit({Assembler::kTrap});
        code.aim(code.jump(), stub.jumpEnd);
        STOPLINE_ASSERT(code.here() == trap + kWindowDistance, "an alarm leads to its window");
        for (const auto& [end, field] : stub.fields) {
            code.aim(end, code.here() + field);
        }
        code.emit(std::string(sizeof(Window), '\0'));
    }
}

} // namespace stopline::translation

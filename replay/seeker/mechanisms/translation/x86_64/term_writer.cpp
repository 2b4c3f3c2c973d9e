#include "replay/seeker/mechanisms/translation/x86_64/term_writer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/processor/processor.h"

#include <algorithm>
#include <array>
#include <bit>
#include <map>

namespace stopline::translation {

namespace {

using expression::NumberType;
using expression::Term;

constexpr int kJumpIfZero = 0x84;
constexpr int kJumpIfNotZero = 0x85;

int scalarPrefix(NumberType type) {
    return type.bytes == 4 ? 0xf3 : 0xf2;
}

/// The second byte of the opcode of setcc.
int setOpcodeFor(const std::string& operation, bool isSigned) {
    if (operation == "==") {
        return 0x94;
    }
    if (operation == "!=") {
        return 0x95;
    }
    if (operation == "<") {
        return isSigned ? 0x9c : 0x92;
    }
    return isSigned ? 0x9e : 0x96;
}

} // namespace

std::int64_t TermWriter::temporaryBytes(const Term& term) {
    std::int64_t most = 0;
    for (const Term& operand : term->operands) {
        const bool afterLeft = term->kind == Term::Kind::Binary && &operand == &term->operands.back();
        most = std::max(most, temporaryBytes(operand) + (afterLeft ? 8 : 0));
    }
    return most;
}

bool TermWriter::usesVectors(const Term& term) {
    return term->type.isReal() ||
           (term->kind == Term::Kind::Register && term->bits >= processor::kFirstVector) ||
           std::ranges::any_of(term->operands, usesVectors);
}

void TermWriter::save(bool vectors) {
    for (const translation::Register one : {Rax, Rcx, Rdx}) {
        m_out.store(m_frame.plus(StubFrame::kGeneral + 8L * one), one);
    }
    if (vectors) { // SSE instructions leave the upper parts of the registers alone
        m_out.withMemory(false, {0x0f, 0x11}, 0, m_frame.plus(StubFrame::kVectors));
        m_out.withMemory(false, {0x0f, 0x11}, 1, m_frame.plus(StubFrame::kVectors + 16));
        m_out.withMemory(false, {0x0f, 0xae}, 3, m_frame.plus(StubFrame::kControl)); // stmxcsr
    }
}

void TermWriter::restore(bool vectors) {
    if (vectors) {
        m_out.withMemory(false, {0x0f, 0xae}, 2, m_frame.plus(StubFrame::kControl));
        m_out.withMemory(false, {0x0f, 0x10}, 0, m_frame.plus(StubFrame::kVectors));
        m_out.withMemory(false, {0x0f, 0x10}, 1, m_frame.plus(StubFrame::kVectors + 16));
    }
    for (const translation::Register one : {Rax, Rcx, Rdx}) {
        m_out.load(one, m_frame.plus(StubFrame::kGeneral + 8L * one));
    }
}

void TermWriter::maskExceptions() {
    constexpr std::uint64_t kPlainControl = 0x1f80; // no traps, no flushing, rounding to nearest
    // The exception flags stay as they are, because a load that changes them is slow.
    m_out.withMemory(false, {0x8b}, Rax, m_frame.plus(StubFrame::kControl));
    m_out.emit({0x83, 0xe0, 0x3f, 0x0d}); // and eax, 0x3f; or eax
    m_out.number(kPlainControl, 4);
    m_out.withMemory(false, {0x89}, Rax, m_frame.plus(StubFrame::kControl + 4));
    m_out.withMemory(false, {0x0f, 0xae}, 2, m_frame.plus(StubFrame::kControl + 4)); // ldmxcsr
}

void TermWriter::write(const Term& term, std::int64_t temporary) {
    using enum Term::Kind;
    STOPLINE_ASSERT(!term.forMachineCode().isMissing(), "only complete terms are written");
    const std::vector<Term>& operands = term->operands;
    if (!operands.empty()) {
        write(operands[0], temporary);
    }
    if (term->kind == Constant) {
        m_out.set(Rax, term->bits);
    } else if (term->kind == Register) {
        readRegister(static_cast<unsigned>(term->bits));
    } else if (term->kind == Load || term->kind == Bits) {
        const MemoryOperand source{Rax};
        extend(term->type, term->kind == Load ? &source : nullptr);
    } else if (term->kind == Convert) {
        convert(operands[0]->type, term->type);
    } else if (term->kind == Binary) {
        if (operands[1]->kind == Constant) {
            m_out.set(Rcx, operands[1]->bits);
        } else {
            m_out.store(m_frame.plus(temporary), Rax);
            write(operands[1], temporary + 8);
            m_out.move(Rcx, Rax);
            m_out.load(Rax, m_frame.plus(temporary));
        }
        const NumberType type = operands[0]->type;
        type.isReal() ? combineReals(term->text, type) : combineIntegers(term->text, type);
    } else if (term->kind != Fallback) {
        m_out.withRegisters({0x85}, Rax, Rax); // test
        const std::uint64_t skip = m_out.jump({0x0f, term->text == "||" ? kJumpIfNotZero : kJumpIfZero});
        write(operands[1], temporary);
        term->kind != Logical ? m_failures.push_back(skip) : m_out.aim(skip, m_out.here());
    }
}

void TermWriter::readRegister(unsigned number) {
    constexpr std::array kByDwarfNumber{Rax, Rdx, Rcx, Rbx, Rsi, Rdi, Rbp, Rsp};
    if (number >= processor::kFirstVector) {
        const int vector = static_cast<int>(number - processor::kFirstVector);
        if (vector < 2) {
            m_out.load(Rax, m_frame.plus(StubFrame::kVectors + 16L * vector));
        } else {
            m_out.emit({0x66});
            m_out.withRegisters({0x0f, 0x7e}, vector, Rax); // movq
        }
        return;
    }
    const auto source =
        number < kByDwarfNumber.size() ? kByDwarfNumber[number] : translation::Register(number);
    if (source <= Rdx) {
        m_out.load(Rax, m_frame.plus(StubFrame::kGeneral + 8L * source));
    } else if (source == Rsp) {
        m_out.address(Rax, {Rsp, m_stack});
    } else {
        m_out.move(Rax, source);
    }
}

/// Without a source, it extends the low bytes of rax.
void TermWriter::extend(NumberType type, const MemoryOperand* source) {
    STOPLINE_ASSERT(std::has_single_bit(type.bytes), "numbers have the sizes of registers");
    const auto emit = [&](Assembler::Bytes opcode) {
        source != nullptr ? m_out.withMemory(true, opcode, Rax, *source)
                          : m_out.withRegisters(opcode, Rax, Rax);
    };
    const bool isSigned = type.kind == NumberType::Kind::Signed;
    if (type.bytes < 4) {
        emit({0x0f, (isSigned ? 0xbe : 0xb6) + (type.bytes == 2 ? 1 : 0)}); // movsx, movzx
    } else if (type.bytes == 4 && isSigned) {
        emit({0x63}); // movsxd
    } else if (source != nullptr) {
        m_out.withMemory(type.bytes == 8, {0x8b}, Rax, *source);
    } else if (type.bytes == 4) {
        m_out.emit({0x89, 0xc0}); // mov eax, eax
    }
}

void TermWriter::convert(NumberType from, NumberType to) {
    if (from.isReal()) {
        m_out.emit({0x66, 0x48, 0x0f, 0x6e, 0xc0});         // movq xmm0, rax
        m_out.emit({scalarPrefix(from), 0x0f, 0x5a, 0xc0}); // cvtss2sd, cvtsd2ss
    } else {
        m_out.emit({0x0f, 0x57, 0xc0});                         // xorps xmm0, xmm0
        m_out.emit({scalarPrefix(to), 0x48, 0x0f, 0x2a, 0xc0}); // cvtsi2ss, cvtsi2sd
    }
    m_out.emit({0x66, 0x48, 0x0f, 0x7e, 0xc0}); // movq rax, xmm0
    extend(to);
}

void TermWriter::combineIntegers(const std::string& operation, NumberType type) {
    static const std::map<std::string, int> plain{
        {"+", 0x03}, {"-", 0x2b}, {"&", 0x23}, {"|", 0x0b}, {"^", 0x33}};
    const bool isSigned = type.kind == NumberType::Kind::Signed;
    if (const auto found = plain.find(operation); found != plain.end()) {
        m_out.withRegisters({found->second}, Rax, Rcx);
    } else if (operation == "*") {
        m_out.withRegisters({0x0f, 0xaf}, Rax, Rcx);
    } else if (operation == "<<" || operation == ">>") {
        const int shiftRight = isSigned ? 7 : 5;
        m_out.withRegisters({0xd3}, operation == "<<" ? 4 : shiftRight, Rax);
    } else if (operation == "/" || operation == "%") {
        const int width = type.bytes == 8 ? 0x48 : 0x40;        // a narrow division is much faster
        isSigned ? m_out.emit({width, 0x99, width, 0xf7, 0xf9}) // cqo, idiv rcx
                 : m_out.emit({0x31, 0xd2, width, 0xf7, 0xf1}); // xor edx, edx; div rcx
        m_out.move(Rax, operation == "/" ? Rax : Rdx);
    } else {
        const int set = setOpcodeFor(operation, isSigned);
        m_out.withRegisters({0x3b}, Rax, Rcx);           // cmp
        m_out.emit({0x0f, set, 0xc0, 0x0f, 0xb6, 0xc0}); // setcc al; movzx eax, al
        return;
    }
    extend(type);
}

void TermWriter::combineReals(const std::string& operation, NumberType type) {
    static const std::map<std::string, int> arithmetic{{"+", 0x58}, {"*", 0x59}, {"-", 0x5c}, {"/", 0x5e}};
    static const std::map<std::string, int> predicates{{"==", 0}, {"<", 1}, {"<=", 2}, {"!=", 4}};
    m_out.emit(
        {0x66, 0x48, 0x0f, 0x6e, 0xc0, 0x66, 0x48, 0x0f, 0x6e, 0xc9}); // movq xmm0, rax; movq xmm1, rcx
    const auto found = arithmetic.find(operation);
    found != arithmetic.end() ? m_out.emit({scalarPrefix(type), 0x0f, found->second, 0xc1})
                              : m_out.emit({scalarPrefix(type), 0x0f, 0xc2, 0xc1, predicates.at(operation)});
    m_out.emit({0x66, 0x48, 0x0f, 0x7e, 0xc0});                                // movq rax, xmm0
    found != arithmetic.end() ? extend(type) : m_out.emit({0x83, 0xe0, 0x01}); // and eax, 1
}

} // namespace stopline::translation

#include "replay/seeker/mechanisms/translation/x86_64/tap_writer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/probe/probe.h"
#include "replay/seeker/mechanisms/translation/x86_64/term_writer.h"
#include "replay/seeker/mechanisms/translation/x86_64/trace_writer.h"

namespace stopline::translation {

namespace {

using expression::Term;

constexpr std::int64_t kSavedFlags = 64; ///< in the thread's stream, as the next one
constexpr std::int64_t kTermFrame = 128;

MemoryOperand inStream(std::uint64_t offset, Register base = NoRegister) {
    return {base, std::int64_t(offset), NoRegister, 0, MemoryOperand::kGs};
}

/// rcx has the position of the sample.
MemoryOperand inTap(std::uint64_t offset) {
    return inStream(sizeof(SampleHeader) + offset, Rcx);
}

/// Merely loading a real number needs no vector register, and saving those is slow.
bool computesInVectors(const Term& term) {
    return term->kind == Term::Kind::Convert ||
           (term->kind == Term::Kind::Binary && term->operands[0]->type.isReal()) ||
           (term->kind == Term::Kind::Register && term->bits >= processor::kFirstVector) ||
           std::ranges::any_of(term->operands, computesInVectors);
}

bool hasMachineCode(const Term& term) {
    return !term.forMachineCode().isMissing();
}

void writeTapHeader(Translation& translation, const Tap& tap) {
    Assembler& code = translation.code;
    const auto copy = [&code](const MemoryOperand& to, const MemoryOperand& from, bool isWide) {
        code.withMemory(isWide, {0x8b}, Rax, from);
        code.withMemory(isWide, {0x89}, Rax, to);
    };
    code.load(Rcx, inStream(offsetof(SampleStream, position)));
    code.withMemory(false, {0xc7}, 0, inStream(offsetof(SampleHeader, site), Rcx)); // mov
    code.number(tap.site, sizeof tap.site);
    code.set(Rdx, kNextTicket);
    copy(inStream(offsetof(SampleHeader, epoch), Rcx), {Rdx}, false);
    copy(inStream(offsetof(SampleStream, threadPointer)), {.segment = MemoryOperand::kFs}, true);
    copy(inTap(offsetof(TapHeader, flags)), inStream(kSavedFlags), false);

    using trace::PastControl;
    static_assert(sizeof(trace::TrustControl::workerCalled) == sizeof(TapHeader::workerCalled));
    code.set(Rdx, translation.plan.pastControl);
    copy(inTap(offsetof(TapHeader, segment)), {Rdx, offsetof(PastControl, replay.calls)}, true);
    copy(inTap(offsetof(TapHeader, event)), {Rdx, offsetof(PastControl, header.eventCount)}, true);
    copy(inTap(offsetof(TapHeader, workerCalled)), {Rdx, offsetof(PastControl, trust.workerCalled)}, false);

    std::uint64_t failed = 0;
    for (std::size_t i = 0; i < tap.terms.size(); ++i) {
        failed |= std::uint64_t{!hasMachineCode(tap.terms[i])} << i;
    }
    code.set(Rax, failed);
    code.store(inTap(offsetof(TapHeader, failed)), Rax);
}

void writeTapValue(Translation& translation, const Term& term, std::size_t index) {
    Assembler& code = translation.code;
    const MemoryOperand position = inStream(offsetof(SampleStream, position));
    TermWriter writer(code, inStream(kTermFrame), 0);
    const Address begin = code.here();
    writer.write(term);
    const Address computed = code.shortJump(0xeb);

    translation.termBegins[code.here()] = begin;
    for (const Address jump : writer.failures()) {
        code.aim(jump, code.here());
    }
    code.load(Rcx, position);
    code.withMemory(true, {0x0f, 0xba}, 5, inTap(offsetof(TapHeader, failed))); // bts
    code.emit({int(index)});

    code.aimShort(computed);
    code.load(Rcx, position);
    code.store(inTap(sizeof(TapHeader) + index * sizeof(std::uint64_t)), Rax);
}

} // namespace

void writeTap(Translation& translation, const Tap& tap) {
    STOPLINE_ASSERT(tap.terms.size() <= Tap::kMostTerms, "each term has a bit for its failure");
    Assembler& code = translation.code;
    const bool vectors = std::ranges::any_of(
        tap.terms, [](const Term& term) { return hasMachineCode(term) && computesInVectors(term); });
    TermWriter frame(code, inStream(kTermFrame), 0);
    frame.save(vectors);
    code.emit({0x9f, 0x0f, 0x90, 0xc0}); // lahf; seto al
    code.store(inStream(kSavedFlags), Rax);
    if (vectors) {
        frame.maskExceptions();
    }

    writeTapHeader(translation, tap);
    for (std::size_t i = 0; i < tap.terms.size(); ++i) {
        if (hasMachineCode(tap.terms[i])) {
            writeTapValue(translation, tap.terms[i], i);
        }
    }
    const std::size_t bytes =
        sizeof(SampleHeader) + sizeof(TapHeader) + tap.terms.size() * sizeof(std::uint64_t);
    code.address(Rcx, {Rcx, std::int64_t(bytes)});
    code.store(inStream(offsetof(SampleStream, position)), Rcx);
    code.withRegisters({0x81}, 7, Rcx); // cmp
    code.number(SampleStream::kFull, 4);
    const Address hasRoom = code.shortJump(0x72); // jb
    translation.traps[code.here()] = {TrapSite::Kind::FullStream};
    code.emit({Assembler::kTrap});
    code.aimShort(hasRoom);

    code.load(Rax, inStream(kSavedFlags));
    code.emit({0x04, 0x7f, 0x9e}); // add al, 127 restores the overflow flag; sahf
    frame.restore(vectors);
}

void writeGoal(Translation& translation, std::size_t index) {
    Assembler& code = translation.code;
    const auto skipUnlessRcxIsZero = [&code] {
        code.emit({0xe3, 2}); // jrcxz over the jump
        return code.shortJump(0xeb);
    };
    code.store(translation.spill(Translation::First), Rcx);
    code.store(translation.spill(Translation::Second), Rax);
    code.set(Rax, Goal::addressOf(index));
    code.load(Rax, {Rax, offsetof(Goal, minusThread)});
    code.load(Rcx, {.segment = MemoryOperand::kFs});
    code.address(Rcx, {Rcx, 0, Rax});
    const Address isOtherThread = skipUnlessRcxIsZero();

    const MemoryOperand left{Rax, offsetof(Goal, left)};
    code.set(Rax, Goal::addressOf(index));
    code.load(Rcx, left);
    code.address(Rcx, {Rcx, -1});
    code.store(left, Rcx);
    const Address isEarlier = skipUnlessRcxIsZero();
    translation.traps[code.here()] = {TrapSite::Kind::Goal};
    code.emit({Assembler::kTrap});

    code.aimShort(isOtherThread);
    code.aimShort(isEarlier);
    code.load(Rax, translation.spill(Translation::Second));
    code.load(Rcx, translation.spill(Translation::First));
}

std::optional<bool> isTaken(std::string_view code, std::uint32_t flags) {
    const bool isLong = code.at(0) == 0x0f;
    const auto opcode = std::uint8_t(code.at(isLong ? 1 : 0));
    if (opcode >> 4 != (isLong ? 8 : 7)) {
        return std::nullopt;
    }
    const bool overflow = (flags & 1) != 0;
    const bool carry = (flags & 0x100) != 0;
    const bool parity = (flags & 0x400) != 0;
    const bool zero = (flags & 0x4000) != 0;
    const bool sign = (flags & 0x8000) != 0;
    const bool less = sign != overflow;
    const bool conditions[] = {overflow, carry, zero, carry || zero, sign, parity, less, less || zero};
    const bool isNegated = (opcode & 1) != 0;
    return conditions[opcode >> 1 & 7] != isNegated;
}

} // namespace stopline::translation

#include "replay/seeker/mechanisms/translation/x86_64/stream_writer.h"

#include "replay/seeker/mechanisms/translation/x86_64/lane_writer.h"
#include "replay/seeker/mechanisms/translation/x86_64/trace_writer.h"

#include <algorithm>

namespace stopline::translation {

namespace {

MemoryOperand streamField(std::size_t offset, Register base = NoRegister) {
    return {base, std::int64_t(offset), NoRegister, 0, MemoryOperand::kGs};
}

MemoryOperand streamOperand() {
    return streamField(offsetof(ThreadStream, state.operand));
}

/// The address is the low half of the position in rcx.
void withRunField(Assembler& code, int opcode, int reg, std::size_t field) {
    code.emit({0x67});
    code.withMemory(true, {opcode}, reg, streamField(field, Rcx));
}

bool exchangesIfEqual(const SourceInstruction& one) {
    return one.isLocked && (one.opcode | 1) == 0x1b1;
}

bool comparesIntegers(const SourceInstruction& one) {
    const int extension = one.reg & 7;
    return one.opcode >> 3 == 0x38 >> 3 || (one.opcode | 1) == 0x85 || (one.opcode | 1) == 0xa9 ||
           (one.opcode >> 2 == 0x80 >> 2 && extension == 7) || ((one.opcode | 1) == 0xf7 && extension == 0);
}

} // namespace

InstructionFacts factsOf(std::span<const SourceInstruction> trace, std::size_t index, bool hasFramePointer) {
    constexpr std::int64_t kCanary = 0x28;
    constexpr std::size_t kNear = 8;
    const SourceInstruction& one = trace[index];
    InstructionFacts facts{
        .address = one.address, .bytes = one.checkedBytes(), .reads = one.reads, .writes = one.writes};
    if (one.copiesBlock() || one.fillsBlock()) {
        facts.block = one.copiesBlock() ? InstructionFacts::Block::Copy : InstructionFacts::Block::Fill;
        facts.bytes = std::uint64_t{1} << one.elementBits();
    }
    facts.jumpTarget = one.flow == SourceInstruction::Flow::Jump ? one.target : 0;
    if (!one.memory) {
        return facts;
    }
    const MemoryOperand& memory = *one.memory;
    const auto earlier = trace.first(index).last(std::min(index, kNear));
    const auto later = trace.subspan(index + 1, std::min(trace.size() - index - 1, 2 * kNear));
    facts.fixedAddress =
        memory.relative || (memory.base == NoRegister && one.laneIndices == 0 && memory.index == NoRegister)
            ? std::uint64_t(memory.displacement)
            : 0;
    facts.isInFrame = memory.base == Rsp || (memory.base == Rbp && hasFramePointer);
    facts.usesThreadStorage = memory.segment == MemoryOperand::kFs && memory.displacement != kCanary;
    facts.isUndecoded = one.isUnchecked;
    facts.isTested = comparesIntegers(one) || (!later.empty() && comparesIntegers(later.front()));
    facts.startsUpdate = !one.writes && std::ranges::any_of(later, [&](const SourceInstruction& next) {
        return exchangesIfEqual(next) &&
               (next.memory == memory || std::ranges::any_of(trace, [&](const SourceInstruction& lea) {
                    return lea.opcode == 0x8d && lea.memory == memory &&
                           next.memory == MemoryOperand{lea.reg};
                }));
    });
    if (one.isLocked && memory.segment == 0) {
        const bool isFence = one.opcode == 0x83 && one.immediate(1) == 0;
        const auto flags = std::ranges::find_if(later, [](const SourceInstruction& next) {
            return next.flags != SourceInstruction::Flags::Kept;
        });
        facts.bytes = isFence ? 0 : std::max<std::uint64_t>(facts.bytes, 1);
        facts.isLocked = facts.reads = facts.writes = true;
        facts.updatesFloat =
            exchangesIfEqual(one) && std::ranges::any_of(earlier, &SourceInstruction::takesFromVector);
        facts.ignoresResult = one.opcode < 0x100 && (one.opcode | 1) != 0x87 && flags != later.end() &&
                              flags->flags == SourceInstruction::Flags::Replaced;
    }
    return facts;
}

StreamWriter::StreamWriter(Translation& translation) : m_translation(translation), m_code(translation.code) {}

void StreamWriter::call(StreamRoutine routine, std::uint32_t number, CallOptions options) {
    constexpr int kPush = 0x68;
    m_code.moveStack(-std::int64_t(processor::kRedZone));
    m_code.emit({kPush});
    m_code.number(number, 4);
    m_code.emit({kPush, options.flags, options.callback, options.list, 0});
    m_code.aim(m_code.jump({0xe8}), kFirstCode + offsetOf(routine));
}

void StreamWriter::setOperand(const SourceInstruction& one, Register scratch) {
    loadAccessed(m_translation, one, scratch);
    m_code.store(streamOperand(), scratch);
}

void StreamWriter::before(const SourceInstruction& one, const Logging& logging, Register scratch,
                          bool flagsAreLive) {
    for (const Logging::Watch& each : logging.watches) {
        watch(one, each, scratch);
    }
    if (logging.isSampled) {
        m_translation.traps[m_code.here()] = {
            TrapSite::Kind::Alarm, one.address, scratch, {.sampled = logging.access}, scratch};
        m_code.emit({Assembler::kTrap});
    }
    if (logging.mark != kNoSite) {
        logging.marksCaller ? m_code.load(scratch, {Rsp}) : m_code.set(scratch, 0);
        m_code.store(streamOperand(), scratch);
        call(StreamRoutine::Access, logging.mark);
    }
    const bool hasEvent = logging.before != kNoSite || logging.after != kNoSite;
    if (logging.access != kNoSite && !hasEvent) {
        if (flagsAreLive) {
            m_translation.saveFlags(scratch);
        }
        extendRun(one, logging, scratch);
        if (flagsAreLive) {
            m_translation.restoreFlags(scratch);
        }
        return;
    }
    if (logging.access != kNoSite || hasEvent) {
        setOperand(one, scratch);
    }
    if (logging.access != kNoSite) {
        call(StreamRoutine::Access, logging.access);
    }
    if (logging.before != kNoSite) {
        call(StreamRoutine::Event, logging.before);
    }
}

void StreamWriter::beforeCopy(const SourceInstruction& original, const Logging& events) {
    m_code.store(m_translation.spill(Translation::First), Rcx);
    before(original, events, Rcx, true);
    m_code.load(Rcx, m_translation.spill(Translation::First));
}

void StreamWriter::after(const Logging& logging) {
    if (logging.after != kNoSite) {
        call(StreamRoutine::Event, logging.after);
    }
}

/// The common cases of StreamRoutine::Access.
void StreamWriter::extendRun(const SourceInstruction& one, const Logging& logging, Register scratch) {
    const SiteId site = logging.access;
    const auto withRun = [&](int opcode, std::size_t field) { withRunField(m_code, opcode, scratch, field); };
    loadAccessed(m_translation, one, scratch);
    m_code.store(m_translation.spill(Translation::First), Rcx);
    m_code.load(Rcx, streamField(offsetof(ThreadStream, runs) + sizeof(std::uint64_t) * site));
    m_code.withMemory(true, {0x3b}, Rcx, streamField(offsetof(ThreadStream, positions.settled))); // cmp
    const Address isSettled = m_code.jump({0x0f, 0x82});                                          // jb
    withRun(0x2b, offsetof(RunRecord, last));                                                     // sub
    const Address isSame = m_code.shortJump(0x74);                                                // jz
    withRun(0x3b, offsetof(RunRecord, stride));                                                   // cmp
    const Address isElsewhere = m_code.jump({0x0f, 0x85});                                        // jne
    withRun(0x01, offsetof(RunRecord, last));                                                     // add
    m_code.aimShort(isSame);
    const Address restore = m_code.here();
    m_code.load(Rcx, m_translation.spill(Translation::First));
    m_stubs.push_back({{isSettled, isElsewhere}, restore, &one, scratch, site, logging.skipsOwnStack});
}

/// Gives a run its stride, or starts a new one. Only a full buffer needs the routine.
void StreamWriter::writeStub(const Stub& stub) {
    constexpr std::uint64_t kLargestFrames = 1 << 20;
    const MemoryOperand end = streamField(offsetof(ThreadStream, positions.end));
    m_translation.origins.push_back({m_code.here(), stub.instruction->address, stub.scratch});
    m_code.aim(stub.jumpEnds[1], m_code.here());
    withRunField(m_code, 0x83, 7, offsetof(RunRecord, stride)); // cmp
    m_code.emit({0});
    const Address hasStride = m_code.shortJump(0x75);                      // jne
    withRunField(m_code, 0x89, stub.scratch, offsetof(RunRecord, stride)); // mov
    m_code.aim(m_code.jump(), stub.jumpEnds[1]);
    m_code.aimShort(hasStride);
    m_code.aim(stub.jumpEnds[0], m_code.here());
    m_code.load(Rcx, m_translation.spill(Translation::First));
    loadAccessed(m_translation, *stub.instruction, stub.scratch);
    if (stub.skipsOwnStack) {
        m_code.address(Rcx, {stub.scratch, std::int64_t(processor::kRedZone)});
        m_code.withRegisters({0x2b}, Rcx, Rsp); // sub
        m_code.withRegisters({0x81}, 7, Rcx);   // cmp
        m_code.number(kLargestFrames, 4);
        const Address isFar = m_code.shortJump(0x73); // jae
        m_code.load(Rcx, streamField(offsetof(ThreadStream, state.awaited)));
        m_code.withRegisters({0x03}, Rcx, stub.scratch);     // add
        m_code.aim(m_code.jump({0x0f, 0x88}), stub.restore); // js
        m_code.aimShort(isFar);
    }
    m_code.load(Rcx, end);
    m_code.emit({0x81, 0xf9}); // cmp ecx
    m_code.number(sizeof(ThreadStream) - sizeof(CallRecord), 4);
    const Address isFull = m_code.shortJump(0x77); // ja
    m_code.store(streamField(offsetof(ThreadStream, runs) + sizeof(std::uint64_t) * stub.site), Rcx);
    withRunField(m_code, 0xc7, 0, offsetof(RunRecord, site)); // mov, with the kind
    m_code.number(stub.site, 4);
    withRunField(m_code, 0x89, stub.scratch, offsetof(RunRecord, first));
    withRunField(m_code, 0x89, stub.scratch, offsetof(RunRecord, last));
    withRunField(m_code, 0xc7, 0, offsetof(RunRecord, stride));
    m_code.number(0, 4);
    m_code.address(Rcx, {Rcx, sizeof(RunRecord)});
    m_code.store(end, Rcx);
    m_code.aim(m_code.jump(), stub.restore);
    m_code.aimShort(isFull);
    m_code.store(streamOperand(), stub.scratch);
    call(StreamRoutine::Access, stub.site);
    m_code.aim(m_code.jump(), stub.restore);
}

void StreamWriter::writeStubs() {
    std::ranges::for_each(m_stubs, [this](const Stub& stub) { writeStub(stub); });
}

void StreamWriter::watch(const SourceInstruction& one, const Logging::Watch& watch, Register scratch) {
    constexpr Register kInArgument[] = {NoRegister, Rdi, Rsi, Rdx, Rcx};
    if (watch.pointer == 0) {
        setOperand(one, scratch);
        m_code.set(scratch, std::max<std::uint64_t>(one.checkedBytes(), 1));
    } else {
        const std::uint8_t scaleBits = one.copiesBlock() || one.fillsBlock() ? one.elementBits() : 0;
        m_code.store(streamOperand(), kInArgument[watch.pointer]);
        m_code.address(scratch, {NoRegister, 0, kInArgument[watch.count], scaleBits});
    }
    m_code.store(streamField(offsetof(ThreadStream, state.operandBytes)), scratch);
    call(StreamRoutine::Watch, watch.number);
    m_translation.traps[m_code.here()] = {
        TrapSite::Kind::Alarm, one.address, scratch, {.watch = watch.number}, scratch};
    m_code.emit({Assembler::kTrap});
}

std::uint64_t StreamWriter::jumpIfAddress() {
    m_code.emit({0x48, 0x0f, 0xc9, 0x0f, 0xb6, 0xc9}); // bswap rcx; movzx ecx, cl
    return m_code.shortJump(0xe3);                     // jrcxz
}

void StreamWriter::beforeReturn() {
    m_code.store(m_translation.spill(Translation::First), Rcx);
    m_code.load(Rcx, streamField(offsetof(ThreadStream, state.awaited)));
    m_code.address(Rcx, {Rsp, 0, Rcx});
    const Address isAwaited = jumpIfAddress();
    const Address isDeeper = m_code.shortJump(0xeb);
    m_code.aimShort(isAwaited);
    call(StreamRoutine::Return, kReturnSite);
    m_code.aimShort(isDeeper);
    m_code.load(Rcx, m_translation.spill(Translation::First));
}

std::uint64_t StreamWriter::writeHandlePad() {
    m_code.load(Rcx, m_translation.threadField(offsetof(trace::MemoryThread, target)));
    m_code.store(streamOperand(), Rcx);
    const Address isAddress = jumpIfAddress();
    const Address isHandle = m_code.shortJump(0xeb);
    m_code.aimShort(isAddress);
    const Address link = m_code.openLink();
    m_translation.traps[link] = {TrapSite::Kind::Lookup};
    m_code.aimShort(isHandle);
    call(StreamRoutine::Call, kCallbackSite,
         {CallOptions::Awaited | CallOptions::Always | CallOptions::Counted});
    m_code.withMemory(false, {0x0f, 0xb7}, Rcx, streamOperand().plus(2)); // movzx
    m_code.set(Rax, kHandledFunctions);
    m_code.load(Rcx, {Rax, 0, Rcx, 3});
    writeLookup(m_translation);
    return link;
}

} // namespace stopline::translation

#include "replay/seeker/mechanisms/translation/x86_64/trace_writer.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/mechanisms/translation/x86_64/lane_writer.h"
#include "replay/seeker/mechanisms/translation/x86_64/sample_writer.h"
#include "replay/seeker/mechanisms/translation/x86_64/tap_writer.h"

#include <algorithm>
#include <bit>
#include <sys/syscall.h>
#include <utility>

namespace stopline::translation {

namespace {

using Transfer = SourceInstruction::Flow;
using Spill = Translation::Spill;

constexpr int kJumpIfRcxZero = 0xe3;
constexpr int kShortJump = 0xeb;
constexpr std::int64_t kClone3 = 435; // older headers lack it
constexpr Register kArguments[] = {NoRegister, Rdi, Rsi, Rdx};

MemoryOperand shadowIn(Register granule, std::int64_t offset) {
    return {granule, offset, NoRegister, 0, MemoryOperand::kGs};
}

MemoryOperand branchTarget(const Translation& translation) {
    return translation.threadField(offsetof(trace::MemoryThread, target));
}

} // namespace

void Translation::saveFlags(Register scratch) {
    code.move(scratch, Rax);
    code.emit({0x9f, 0x0f, 0x90, 0xc0}); // lahf; seto al
    code.store(spill(Third), Rax);
    code.move(Rax, scratch);
}

void Translation::restoreFlags(Register scratch) {
    code.move(scratch, Rax);
    code.load(Rax, spill(Third));
    code.emit({0x04, 0x7f, 0x9e}); // add al, 127; sahf
    code.move(Rax, scratch);
}

LandingPad writeLandingPad(Translation& translation, Address target) {
    Assembler& code = translation.code;
    LandingPad pad{code.here()};
    code.load(Rcx, branchTarget(translation));
    code.set(Rax, -target);
    code.address(Rcx, {Rcx, 0, Rax});
    const Address hit = code.shortJump(kJumpIfRcxZero);
    pad.hit = hit - 1;
    pad.link = code.openLink();
    translation.traps[pad.link] = {TrapSite::Kind::Lookup};
    code.aimShort(hit);
    code.load(Rax, translation.spill(Spill::Second));
    code.load(Rcx, translation.spill(Spill::First));
    return pad;
}

void writeLookup(Translation& translation) {
    Assembler& code = translation.code;
    code.store(branchTarget(translation), Rcx);
    code.emit({0x0f, 0xb7, 0xc9}); // movzx ecx, cx
    code.address(Rax, MemoryOperand::near(kBuckets));
    code.address(Rcx, {Rax, 0, Rcx, 3});
    code.emit({0xff, 0xe1}); // jmp rcx
}

std::vector<Exit> TraceWriter::write(std::span<const SourceInstruction> trace) {
    STOPLINE_ASSERT(!trace.empty(), "a trace has an instruction");
    const Checks checks = m_translation.plan.checks;
    if (checks == Checks::Threads && m_facts.kind >= CodeKind::Library) {
        m_patches = seek::DetourView(*m_host.memory)
                        .patchesIn(trace.front().address, trace.back().next() - trace.front().address);
    }
    for (m_rest = trace; !m_rest.empty(); m_rest = m_rest.subspan(1)) {
        const SourceInstruction& one = current();
        if (m_scratch != NoRegister && (one.usedRegisters >> m_scratch & 1) != 0) {
            releaseScratch();
        }
        m_translation.origins.push_back({m_code.here(), one.address, m_scratch});
        instrumentEntry();
        if (checks == Checks::Samples) {
            scanInstruction(&one == &trace.front());
        }
        const Logging logging = checks == Checks::Threads ? logInstruction(trace) : Logging();
        checkArrays(false);
        if (isChecked() && one.lanes) {
            checkLanes();
        } else if (isChecked()) {
            checks == Checks::Bounds ? checkAccess()
                                     : checkUnsetRead(one.memory.value(), one.accessBytes, one.accessBytes);
        } else if (checks == Checks::Bounds && m_facts.kind >= CodeKind::Library) {
            checkString();
            m_translation.unchecked += one.isUnchecked ? 1 : 0;
        }
        if (const seek::DetourView::Patch* patch = patchOfCurrent()) {
            enterDetour(*patch);
        } else if (one.flow == Transfer::Plain) {
            checks == Checks::Samples ? copySampled() : copy();
            m_stream.after(logging);
            checkArrays(true);
            writeTaps(true);
        } else {
            if (checks == Checks::Samples) {
                copySampled();
            }
            releaseScratch();
            branch();
            if (m_facts.isCounted && one.fallsThrough()) {
                beginBlock(one.next(), one.address, flagsAreLive(1));
            }
        }
        const bool setsRax = one.opcode == 0xb8 || (one.opcode == 0xc7 && one.direct == Rax);
        m_systemCall = setsRax && one.bytes.size() > 4 ? one.immediate(4) : -1;
    }
    if (trace.back().fallsThrough()) {
        releaseScratch();
        m_exits.push_back({m_code.jump(), trace.back().next()});
    }
    std::ranges::for_each(m_stubs, [this](const Stub& stub) { writeStub(stub); });
    m_stream.writeStubs();
    m_arrays.writeStubs();
    return std::move(m_exits);
}

Logging TraceWriter::logInstruction(std::span<const SourceInstruction> trace) {
    if (const auto events = m_translation.detouredEvents.find(current().address);
        events != m_translation.detouredEvents.end()) {
        const auto& [original, moved] = events->second;
        releaseScratch();
        m_stream.beforeCopy(original, moved);
        if (current().flow != Transfer::Plain) {
            m_stream.after(moved);
        }
        return moved;
    }
    Logging logging = m_host.loggingOf(factsOf(trace, trace.size() - m_rest.size(), m_facts.hasFramePointer));
    if (const seek::DetourView::Patch* patch = patchOfCurrent()) {
        moveEvents(*patch, logging);
    }
    if (logging.call != kNoSite) { // it takes the arguments from their registers
        releaseScratch();
        m_stream.logCall(logging);
    }
    if (logging.mark != kNoSite || logging.access != kNoSite || logging.before != kNoSite ||
        logging.after != kNoSite || !logging.watches.empty()) {
        acquireScratch();
        forEachAccess([&](bool keepsFlags) { m_stream.before(current(), logging, m_scratch, keepsFlags); });
    }
    if (current().flow == Transfer::Return) {
        m_stream.beforeReturn();
    }
    return logging;
}

const seek::DetourView::Patch* TraceWriter::patchOfCurrent() const {
    const auto patch = std::ranges::find(m_patches, current().address, &seek::DetourView::Patch::site);
    return patch != m_patches.end() ? &*patch : nullptr;
}

/// The events belong after the thread's wait for its turn. A failed attempt goes on behind the first copy,
/// and orders threads too.
void TraceWriter::moveEvents(const seek::DetourView::Patch& patch, Logging& logging) {
    const Address copy =
        Address(machine::DetourBody::around(std::intptr_t(patch.lockedCopy))) + machine::Detour::kBypass;
    const Logging events{.before = std::exchange(logging.before, kNoSite),
                         .after = std::exchange(logging.after, kNoSite)};
    m_translation.detouredEvents[copy] = m_translation.detouredEvents[patch.lockedCopy] = {current(), events};
    m_translation.detouredEvents[copy + current().bytes.size()] = {
        current(), {.after = current().isLocked ? events.after : kNoSite}};
}

void TraceWriter::enterDetour(const seek::DetourView::Patch& patch) {
    releaseScratch();
    m_code.store(m_translation.spill(Spill::First), Rcx);
    m_code.store(m_translation.spill(Spill::Second), Rax);
    m_code.set(Rcx, patch.pad + offsetof(machine::DetourPad, entry));
    m_code.load(Rcx, {Rcx});
    writeLookup(m_translation);
}

bool TraceWriter::flagsAreLive(std::size_t skipped) const {
    using enum SourceInstruction::Flags;
    const auto next = std::ranges::find_if(m_rest.subspan(skipped),
                                           [](const SourceInstruction& one) { return one.flags != Kept; });
    return next == m_rest.end() || next->flags == Read;
}

/// No instruction uses the upper registers implicitly. The one whose next use is furthest is held until then.
void TraceWriter::acquireScratch() {
    if (m_scratch != NoRegister) {
        return;
    }
    unsigned candidates = 0xef00; // r12 as a base would need a longer instruction
    for (const SourceInstruction& one : m_rest) {
        const unsigned left = candidates & ~unsigned{one.usedRegisters};
        candidates = left != 0 ? left : candidates;
        if (left == 0 || one.flow != Transfer::Plain) {
            break;
        }
    }
    m_scratch = Register(std::countr_zero(candidates));
    STOPLINE_ASSERT((current().usedRegisters >> m_scratch & 1) == 0, "an instruction leaves a register free");
    m_code.store(m_translation.spill(Spill::Scratch), m_scratch);
    m_translation.origins.push_back({m_code.here(), current().address, m_scratch});
}

void TraceWriter::releaseScratch() {
    if (m_scratch != NoRegister) {
        m_code.load(std::exchange(m_scratch, NoRegister), m_translation.spill(Spill::Scratch));
        m_translation.origins.push_back({m_code.here(), m_translation.origins.back().source});
    }
}

void TraceWriter::trap(TrapSite::Kind kind) {
    m_translation.traps[m_code.here()] = {kind, current().address, m_scratch};
    m_code.emit({Assembler::kTrap});
}

// A thread that stops at a goal has not run the instruction, so the goal comes first.
void TraceWriter::scanInstruction(bool beginsTrace) {
    const Plan& plan = m_translation.plan;
    if (const auto goal = plan.goals.find(current().address); goal != plan.goals.end() && !plan.oneThread) {
        STOPLINE_ASSERT(beginsTrace, "a goal has one translation");
        releaseScratch();
        writeGoal(m_translation, goal->second);
    }
    if (m_facts.isCounted) {
        if (beginsTrace) {
            beginBlock(current().address, 0, flagsAreLive());
        }
        m_translation.blocks.back().end = current().next();
    }
    writeTaps(false);
}

void TraceWriter::writeTaps(bool isAfter) {
    if (!m_host.tapsAt) {
        return;
    }
    for (const Tap& tap : m_host.tapsAt(current().address)) {
        if (tap.isAfter == isAfter) {
            releaseScratch();
            writeTap(m_translation, tap);
        }
    }
}

void TraceWriter::beginBlock(Address begin, Address branch, bool keepsFlags) {
    std::vector<CountedBlock>& blocks = m_translation.blocks;
    if (blocks.size() == CountedBlock::kMost) {
        throw std::runtime_error("it runs too much code to count");
    }
    const MemoryOperand counter{.displacement = std::int64_t(CountedBlock::kCounters + 8 * blocks.size()),
                                .segment = MemoryOperand::kGs};
    blocks.push_back({begin, begin, branch, m_code.here()});
    if (!keepsFlags) {
        return m_code.withMemory(true, {0xff}, 0, counter); // inc
    }
    m_code.store(m_translation.spill(Spill::First), Rcx);
    m_code.load(Rcx, counter);
    m_code.address(Rcx, {Rcx, 1});
    m_code.store(counter, Rcx);
    m_code.load(Rcx, m_translation.spill(Spill::First));
}

void TraceWriter::instrumentEntry() {
    const trace::MemoryControl& control = m_translation.control;
    const Address address = current().address;
    if (address == m_translation.plan.counted) {
        const MemoryOperand visits = m_translation.threadField(offsetof(trace::MemoryThread, visits));
        acquireScratch();
        m_code.load(m_scratch, visits);
        m_code.address(m_scratch, {m_scratch, 1});
        m_code.store(visits, m_scratch);
    }
    if (address == m_facts.function) {
        fillFrame();
    } else if (address == control.loadLibrary || address == control.unloadLibrary) {
        trap(address == control.loadLibrary ? TrapSite::Kind::Load : TrapSite::Kind::Unload);
    }
    const auto* function = std::ranges::find(control.functions, address, &trace::CheckedFunction::address);
    if (function == std::end(control.functions) || m_translation.plan.checks == Checks::None ||
        m_translation.plan.checks >= Checks::Threads) {
        return;
    }
    if (m_translation.plan.checks == Checks::UnsetReads) {
        if (function->size >= trace::CheckedFunction::kOneByte) {
            checkUnsetRead({kArguments[function->reads[0]]}, 1, sizeof trace::kUnsetWord);
        }
        return;
    }
    for (const std::uint8_t& argument : {function->reads[0], function->reads[1], function->writes}) {
        const bool isFixed = function->size >= trace::CheckedFunction::kOneByte;
        TrapSite site{TrapSite::Kind::Alarm,
                      address,
                      m_scratch,
                      {},
                      kArguments[argument],
                      isFixed ? NoRegister : kArguments[function->size]};
        site.alarm.bytes = function->size == trace::CheckedFunction::kString ? machine::kWholeString : 1;
        site.alarm.writes = argument == function->writes;
        site.alarm.isArgument = true;
        site.alarm.code = CodeKind::Libc;
        if (argument != 0) {
            checkRange(site, false);
        }
    }
}

/// 0 if there are no more slots.
Address TraceWriter::frameSlot() {
    auto& slots = m_translation.frameSlots;
    const std::uint64_t used = slots.size() + std::size(m_translation.control.checkRange);
    return used < kSlotCount ? slots.try_emplace(m_facts.function, kSlots + 8 * used).first->second : 0;
}

void TraceWriter::fillFrame() {
    constexpr std::int64_t kMostUnrolled = 256;
    const std::uint64_t whole =
        frameBytesOf(m_host.memory->read(m_facts.function, m_facts.end - m_facts.function));
    const auto bytes = std::int64_t(std::min<std::uint64_t>(whole, trace::MemoryArea::kFrameBytes - 8));
    const Address slot = bytes != 0 ? frameSlot() : 0;
    if (whole > (slot != 0 ? std::uint64_t(bytes) : 0)) {
        m_translation.unfilled.insert(m_facts.function);
    }
    if (slot == 0) {
        return;
    }
    m_code.store(m_translation.spill(Spill::First), Rcx);
    m_code.store(m_translation.spill(Spill::Second), Rsi);
    m_code.load(Rsi, MemoryOperand::near(slot));
    if (bytes <= kMostUnrolled) {
        for (std::int64_t offset = -bytes; offset < 0; offset += 8) {
            m_code.load(Rcx, {Rsi, offset});
            m_code.store({Rsp, offset}, Rcx);
        }
    } else {
        m_code.store(m_translation.spill(Spill::Third), Rdi);
        m_code.address(Rsi, {Rsi, -bytes});
        m_code.moveStack(-bytes); // older kernels extend a stack only near its pointer
        m_code.move(Rdi, Rsp);
        m_code.set(Rcx, std::uint64_t(bytes / 8));
        m_code.emit({0xf3, 0x48, 0xa5}); // rep movsq
        m_code.moveStack(bytes);
        m_code.load(Rdi, m_translation.spill(Spill::Third));
    }
    m_code.load(Rsi, m_translation.spill(Spill::Second));
    m_code.load(Rcx, m_translation.spill(Spill::First));
}

/// The current instruction has subtracted a register from the stack pointer.
void TraceWriter::fillDynamicFrame() {
    const Address slot = frameSlot();
    if (slot == 0) {
        return;
    }
    constexpr std::pair<Register, Spill> kSaved[] = {
        {Rcx, Spill::First}, {Rax, Spill::Second}, {Rdi, Spill::Third}};
    for (const auto& [reg, spill] : kSaved) {
        m_code.store(m_translation.spill(spill), reg);
    }
    m_code.move(Rcx, current().reg);
    m_code.load(Rax, MemoryOperand::near(slot));
    m_code.load(Rax, {Rax, -std::int64_t{trace::MemoryArea::kFrameBytes}});
    m_code.move(Rdi, Rsp);
    m_code.emit({0xf3, 0xaa}); // rep stosb
    for (const auto& [reg, spill] : kSaved) {
        m_code.load(reg, m_translation.spill(spill));
    }
}

bool TraceWriter::isChecked() const {
    const SourceInstruction& one = current();
    if (one.checkedBytes() == 0 || (one.lanes && m_facts.kind == CodeKind::Libc) || !one.memory ||
        one.memory->relative || m_facts.kind == CodeKind::Unchecked) {
        return false;
    }
    if (m_translation.plan.checks == Checks::UnsetReads) {
        return one.reads && m_facts.kind != CodeKind::Libc;
    }
    const bool onStack = one.memory->base == Rsp || (one.memory->base == Rbp && m_facts.hasFramePointer);
    return m_translation.plan.checks == Checks::Bounds && !onStack &&
           (one.writes || m_facts.kind != CodeKind::Libc);
}

void TraceWriter::forEachAccess(const std::function<void(bool keepsFlags)>& write) {
    current().lanes ? forEachLane(m_translation, current(), m_scratch, [&write] { write(false); })
                    : write(flagsAreLive());
}

void TraceWriter::checkLanes() {
    const std::uint64_t bytes = current().checkedBytes();
    acquireScratch();
    forEachAccess([&](bool keepsFlags) {
        m_translation.plan.checks == Checks::Bounds ? checkRange(alarmFor(current(), m_scratch), keepsFlags)
                                                    : checkUnsetRead({m_scratch}, bytes, bytes);
    });
}

/// It looks at the shadow of the last byte, and of a vector also at those before. The stub has the exact
/// test.
void TraceWriter::checkAccess() {
    const SourceInstruction& one = current();
    const MemoryOperand last = one.memory.value().plus(std::int64_t(one.accessBytes) - 1);
    const auto width = std::int64_t(std::max<std::uint64_t>(one.accessBytes / trace::kGranule, 1));
    const bool keepsFlags = flagsAreLive();
    acquireScratch();
    if (!keepsFlags) {
        m_code.address(m_scratch, last);
        m_code.withRegisters({0xc1}, 5, m_scratch); // shr
        m_code.emit({3});
        if (width == 2) {
            m_code.emit({0x66});
        }
        m_code.withMemory(width == 8, {width == 1 ? 0x80 : 0x83}, 7, shadowIn(m_scratch, 1 - width)); // cmp
        m_code.emit({0});
        m_stubs.push_back({m_code.jump({0x0f, 0x85}), &one, m_scratch, false}); // jne
        return;
    }
    m_code.store(m_translation.spill(Spill::First), Rcx);
    m_code.address(Rcx, last);
    m_code.set(m_scratch, 3);
    m_code.emit({0xc4, 0xe2, 0x83 | (~m_scratch & 15) << 3, 0xf7, 0xc9}); // shrx rcx, rcx, scratch
    if (width <= 2) {
        m_code.withMemory(false, {0x0f, width == 1 ? 0xb6 : 0xb7}, Rcx, shadowIn(Rcx, 1 - width)); // movzx
    } else {
        m_code.withMemory(width == 8, {0x8b}, Rcx, shadowIn(Rcx, 1 - width));
    }
    const Address passed = m_code.shortJump(kJumpIfRcxZero);
    m_stubs.push_back({m_code.jump(), &one, m_scratch, true});
    m_code.aimShort(passed);
    m_code.load(Rcx, m_translation.spill(Spill::First));
}

TrapSite TraceWriter::alarmFor(const SourceInstruction& instruction, Register scratch) const {
    TrapSite site{TrapSite::Kind::Alarm, instruction.address, scratch, {}, scratch};
    site.alarm.bytes = instruction.checkedBytes();
    site.alarm.writes = instruction.writes;
    site.alarm.code = m_facts.kind;
    site.alarm.mayOverread =
        !instruction.writes &&
        (m_facts.kind == CodeKind::Own ? instruction.accessBytes > 8 && !instruction.assumesNoAlignment
                                       : instruction.accessBytes >= 4);
    return site;
}

void TraceWriter::checkRange(const TrapSite& site, bool keepsFlags) {
    m_code.moveStack(-std::int64_t(processor::kRedZone));
    m_code.push(site.address);
    if (site.size != NoRegister) {
        m_code.push(site.size);
    } else {
        m_code.emit({0x6a, std::int8_t(site.alarm.bytes)}); // push
    }
    m_code.withMemory(false, {0xff}, 2, MemoryOperand::near(kSlots + (keepsFlags ? 8 : 0))); // call
    const Address passed = m_code.jump();
    m_translation.traps[m_code.here()] = site;
    m_code.emit({Assembler::kTrap});
    m_code.aim(passed, m_code.here());
}

void TraceWriter::writeStub(const Stub& stub) {
    m_translation.origins.push_back({m_code.here(), stub.instruction->address, stub.scratch});
    m_code.aim(stub.jumpEnd, m_code.here());
    if (stub.flagsAreLive) {
        m_code.load(Rcx, m_translation.spill(Spill::First));
    }
    m_code.address(stub.scratch, stub.instruction->memory.value());
    checkRange(alarmFor(*stub.instruction, stub.scratch), stub.flagsAreLive);
    m_code.aim(m_code.jump(), stub.jumpEnd);
}

void TraceWriter::checkArrays(bool isAfter) {
    const SourceInstruction& one = current();
    const bool isWanted =
        m_translation.plan.checks == Checks::Bounds && m_facts.kind == CodeKind::Own && m_host.arrayChecksAt;
    const ArrayChecks* all = isWanted ? m_host.arrayChecksAt(one.address) : nullptr;
    if (all == nullptr) {
        return;
    }
    for (const PointerSave& save : all->saves) {
        if (save.isAfter == isAfter) {
            releaseScratch();
            m_arrays.save(save);
        }
    }
    for (const ArrayCheck& check : all->checks) {
        if (!isAfter && (check.block || (one.checkedBytes() != 0 && one.memory))) {
            acquireScratch();
            forEachAccess(
                [&](bool keepsFlags) { m_arrays.check(check, one, alarmFor(one, m_scratch), keepsFlags); });
        }
    }
}

/// rep movs and rep stos.
void TraceWriter::checkString() {
    const SourceInstruction& one = current();
    const bool copies = one.copiesBlock();
    if (!copies && !one.fillsBlock()) {
        return;
    }
    acquireScratch();
    m_code.address(m_scratch, {NoRegister, 0, Rcx, one.elementBits()});
    for (const Register pointer : {Rsi, Rdi}) {
        TrapSite site = alarmFor(one, m_scratch);
        site.address = pointer;
        site.size = m_scratch;
        site.alarm.writes = pointer == Rdi;
        if (copies || pointer == Rdi) {
            checkRange(site, true);
        }
    }
}

void TraceWriter::checkUnsetRead(const MemoryOperand& memory, std::uint64_t compared, std::uint64_t bytes) {
    constexpr std::uint64_t kMostCompared = 32;
    const bool isShort = compared < 4;
    acquireScratch();
    m_code.address(m_scratch, memory);
    m_code.store(m_translation.spill(Spill::First), Rcx);
    std::vector<Address> hits;
    for (std::uint64_t offset = 0; offset < std::min(compared, kMostCompared); offset += 4) {
        const MemoryOperand part{m_scratch, std::int64_t(offset)};
        isShort ? m_code.withMemory(false, {0x0f, 0xb6}, Rcx, part)
                : m_code.withMemory(false, {0x8b}, Rcx, part);
        m_code.withMemory(false, {0x8d}, Rcx,
                          {Rcx, -std::int64_t{isShort ? trace::kUnsetByte : trace::kUnsetWord}});
        hits.push_back(m_code.shortJump(kJumpIfRcxZero));
    }
    const Address passed = m_code.shortJump(kShortJump);
    std::ranges::for_each(hits, [this](Address hit) { m_code.aimShort(hit); });
    m_code.load(Rcx, m_translation.spill(Spill::First));
    (m_translation.traps[m_code.here()] = alarmFor(current(), m_scratch)).alarm.bytes = bytes;
    m_code.emit({Assembler::kTrap});
    m_code.aimShort(passed);
    m_code.load(Rcx, m_translation.spill(Spill::First));
}

/// The cache lies too far from the program's data for a relative operand.
void TraceWriter::copy() {
    const SourceInstruction& one = current();
    if (!one.memory || !one.memory->relative) {
        m_code.emit(one.bytes);
        if (one.opcode == 0x29 && one.wide && one.direct == Rsp && m_facts.function != 0) {
            fillDynamicFrame();
        }
        return;
    }
    const auto address = Address(one.memory->displacement);
    if (one.opcode == 0x8d && one.wide) {
        m_code.set(one.reg, address);
    } else if (one.namesHighByte) {
        m_code.store(m_translation.spill(Spill::First), Rsi);
        m_code.set(Rsi, address);
        m_code.emit(one.basedOn(Rsi));
        m_code.load(Rsi, m_translation.spill(Spill::First));
    } else {
        acquireScratch();
        m_code.set(m_scratch, address);
        m_code.emit(one.basedOn(m_scratch));
    }
}

/// A branch is logged, but not copied.
void TraceWriter::copySampled() {
    const std::optional<Sampling> sampling = m_host.samplingOf(current().address);
    std::optional<SampleWriter> writer;
    if (sampling || current().isLocked) {
        acquireScratch();
        writer.emplace(m_translation, current(), m_scratch);
    }
    if (current().isLocked) {
        writer->advanceEpoch();
    }
    if (sampling) {
        writer->before(*sampling);
    }
    if (current().flow == Transfer::Plain) {
        copy();
    }
    if (sampling) {
        writer->after(*sampling);
    }
}

void TraceWriter::branch() {
    const SourceInstruction& one = current();
    switch (one.flow) {
    case Transfer::Branch:

        m_exits.push_back({m_code.jump({0x0f, 0x80 | (one.opcode & 15)}), one.target});
        break;
    case Transfer::CountBranch:
        m_code.emit(std::string_view(one.bytes).substr(0, one.bytes.size() - 1));
        m_code.emit({2, kShortJump, Assembler::kJumpBytes});
        [[fallthrough]];
    case Transfer::Jump:
        m_exits.push_back({m_code.jump(), one.target});
        break;
    case Transfer::Call: {
        const Address pushEnd = pushReturnAddress();
        m_exits.push_back({m_code.jump(), one.target, true});
        placeReturnAddress(pushEnd);
        break;
    }
    case Transfer::IndirectJump:
    case Transfer::IndirectCall:
    case Transfer::Return:
        indirectBranch();
        break;
    case Transfer::SystemCall:
        systemCall();
        break;
    case Transfer::Halt:
    case Transfer::Plain:
        m_code.emit(one.bytes);
        break;
    case Transfer::Unknown:
        trap(TrapSite::Kind::Untranslatable);
        break;
    }
}

/// The stack has the addresses of the source, so that unwinding and exceptions work.
Address TraceWriter::pushReturnAddress() {
    return m_code.jump({0xff, 0x35}); // push [rip + distance]
}

void TraceWriter::placeReturnAddress(Address pushEnd) {
    m_code.aim(pushEnd, m_code.here());
    m_code.number(current().next(), 8);
}

void TraceWriter::systemCall() {
    const SourceInstruction& one = current();
    if (m_systemCall == SYS_rt_sigreturn) {
        trap(TrapSite::Kind::SignalReturn);
    }
    const bool clones = m_systemCall == SYS_clone || m_systemCall == kClone3;
    if (clones && m_translation.plan.checks >= Checks::Threads && !m_translation.plan.oneThread) {
        trap(TrapSite::Kind::BeforeClone);
        m_code.emit(one.bytes);
        m_code.move(Rcx, Rax);
        const Address inChild = m_code.shortJump(kJumpIfRcxZero);
        trap(TrapSite::Kind::AfterClone);
        return m_code.aimShort(inChild);
    }
    if (std::ranges::count(m_translation.control.exemptCalls, one.next()) == 0) {
        m_code.emit(one.bytes);
        if (m_translation.plan.oneThread && clones) {
            m_code.move(Rcx, Rax);
            const Address inChild = m_code.shortJump(kJumpIfRcxZero);
            const Address inParent = m_code.shortJump(kShortJump);
            m_code.aimShort(inChild);
            m_code.set(Rcx, one.next());
            m_code.emit({0xff, 0xe1}); // jmp rcx
            m_code.aimShort(inParent);
        }
        return;
    }
    // A seccomp filter knows this one by its address. A return follows it there.
    m_code.set(Rcx, one.address);
    m_code.emit({0xff, 0xd1}); // call rcx
}

void TraceWriter::indirectBranch() {
    const SourceInstruction& one = current();
    m_code.store(m_translation.spill(Spill::First), Rcx);
    if (one.flow == Transfer::Return) {
        m_code.emit({0x58 | Rcx}); // pop
        if (one.target != 0) {
            m_code.moveStack(std::int64_t(one.target));
        }
    } else if (!one.memory) {
        m_code.move(Rcx, one.direct);
    } else if (one.memory->relative) {
        m_code.set(Rcx, Address(one.memory->displacement));
        m_code.load(Rcx, {Rcx});
    } else {
        m_code.load(Rcx, *one.memory);
    }
    const Address pushEnd = one.flow == Transfer::IndirectCall ? pushReturnAddress() : 0;
    m_code.store(m_translation.spill(Spill::Second), Rax);
    writeLookup(m_translation);
    if (pushEnd != 0) {
        placeReturnAddress(pushEnd);
    }
}

} // namespace stopline::translation

#include "replay/seeker/questions/memory/problem_report.h"

#include "replay/protocol/wire.h"
#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"

namespace stopline::memory {

namespace {

constexpr const char* kNotAgain = "does not make that access again in a replay; its threads may race";

void forEachThread(seek::Probe& probe, const std::function<void(const seek::Registers&)>& visit) {
    visit(probe.registers());
    for (const int thread : probe.tracee().otherThreads()) {
        if (const std::optional<seek::Registers> other = probe.tracee().stopOther(thread)) {
            visit(*other);
        }
    }
}

std::uint16_t slotOf(const seek::Probe& probe, const seek::Registers& thread, std::int64_t offset) {
    return readValue<std::uint16_t>(probe.memory(), thread.threadPointer() + Address(offset));
}

/// A thread's storage lies elsewhere in a checked replay, but its number in the thread log is the same.
Address liveThreadPointer(seek::Replays& replays, std::uint64_t segment, std::uint16_t slot,
                          std::int64_t offset) {
    const std::unique_ptr<seek::Probe> probe = replays.reach(seek::Mark::endOf(segment));
    Address pointer = 0;
    forEachThread(*probe, [&](const seek::Registers& thread) {
        pointer = slotOf(*probe, thread, offset) == slot ? thread.threadPointer() : pointer;
    });
    if (pointer == 0 || slot == 0) {
        throw seek::SearchError(
            "made that access in a thread that has ended before the next call; set a breakpoint there");
    }
    return pointer;
}

} // namespace

Address authorsInstruction(CheckedReplay& replay, const seek::Stack& stack) {
    const seek::StackFrame* frame = seek::authorFrame(stack);
    if (frame == nullptr || frame == &stack.front()) {
        return stack.front().pc;
    }
    if (frame->pc == frame->code) { // it has made no call
        return frame->pc;
    }
    const std::uint64_t size = processor::kLongestInstruction;
    const Address call =
        flow::Decoder().callBefore(replay.probe().memory().read(frame->pc - size, size), frame->pc);
    return call != 0 ? call : stack.front().pc;
}

void describeAccess(CheckedReplay& replay, const seek::Stack& stack, Problem& problem) {
    problem.access = replay.stretch().layout.liveStack(stack);
    problem.event = replay.probe().event();
    problem.inWorker = replay.probe().tracee().followsWorker();
    problem.sighting = sightingOf(replay, stack);
}

std::string sightingOf(CheckedReplay& replay, const seek::Stack& stack, std::vector<races::Watch> watches) {
    if (seek::programFrame(stack) == nullptr) {
        return {};
    }
    return wire::encode(Sighting{replay.stretch().root.firstSegment, replay.setup().plan.checks,
                                 replay.setup().selection, replay.stretch().received, replay.calls(),
                                 stack.front().pc, authorsInstruction(replay, stack), std::move(watches),
                                 replay.verdict()});
}

verify::MemoryName nameFromThread(CheckedReplay& replay, const seek::Registers& thread, Address address,
                                  const std::optional<HeapBlock>& block) {
    return verify::nameMemory(
        replay.probe().tracee().pid(),
        seek::DetourView(replay.probe().memory()).inProgram(replay.original(thread)).inDwarfOrder(), address,
        block ? block->range : verify::Range(), replay.stretch().inquiry.tick,
        std::bind_front(&HeapView::blockInChunk, &replay.heap()));
}

void describeMemory(CheckedReplay& replay, Address address, const std::optional<HeapBlock>& block,
                    Problem& problem) {
    const verify::MemoryName name = nameFromThread(replay, replay.probe().registers(), address, block);
    problem.element = name.element;
    problem.file = name.file;
    problem.line = name.line;
    problem.function = name.function.empty() ? problem.function : name.function;
    if (block) {
        CodeLayout& layout = replay.stretch().layout;
        problem.offset = std::int64_t(address - block->range.begin);
        problem.block = {block->range.size(), name.block,
                         layout.liveStack(replay.heap().site(block->allocation).stack),
                         layout.liveStack(replay.heap().site(block->release).stack)};
    }
}

seek::Mark findMoment(Stretch& stretch, const Sighting& sighting, seek::Replays& replays) {
    const translation::Plan plan{sighting.checks, sighting.instruction};
    auto replay = std::make_unique<CheckedReplay>(
        stretch, Setup{.plan = plan,
                       .selection = sighting.selection,
                       .watches = sighting.watches,
                       .guardsArrays = sighting.verdict != bounds::Verdict::Kind::Lawful});
    // A tail call leaves no frame.
    const auto counted = flow::Decoder().decode(
        replay->probe().memory().read(sighting.instruction, processor::kLongestInstruction),
        sighting.instruction);
    const bool isWatchedJump =
        !sighting.watches.empty() && counted && counted->branch == flow::Instruction::Branch::Jump;
    replay->pauseAfterCalls(sighting.calls);
    for (bool found = false; !found;) {
        const Pause pause = replay->next();
        if (pause.kind == Pause::Kind::AfterCalls) {
            forEachThread(replay->probe(), [&](const seek::Registers& thread) {
                std::ignore = replay->probe().memory().write(
                    replay->threadField(thread, offsetof(trace::MemoryThread, visits)),
                    std::string(sizeof(std::uint64_t), '\0'));
            });
            continue;
        }
        const bool isThere =
            seek::DetourView(replay->probe().memory()).siteOf(replay->registers().pc()) == sighting.pc;
        found = isThere && replay->verdict() == sighting.verdict && replay->calls() == sighting.calls &&
                (isWatchedJump ? replay->thread().visits != 0
                               : authorsInstruction(*replay, replay->stack()) == sighting.instruction);
        if (!found && (pause.kind == Pause::Kind::End || replay->calls() > sighting.calls)) {
            throw seek::SearchError(kNotAgain);
        }
        if (pause.kind == Pause::Kind::Alarm && !isThere) {
            replay->dismiss(pause.alarm);
        }
    }
    const std::uint64_t visits = replay->thread().visits;
    if (visits == 0) {
        throw seek::SearchError(
            "made that access in a library, some MPI calls after your code had called it");
    }
    const seek::Trigger instruction = seek::Trigger::code(stretch.layout.liveAddress(sighting.instruction));
    seek::Mark moment{sighting.calls};
    if (replay->probe().tracee().followsWorker()) {
        const std::int64_t offset = replay->control().slotOffset;
        const std::uint16_t slot = slotOf(replay->probe(), replay->probe().registers(), offset);
        replay.reset();
        moment = moment.then(
            {seek::Trigger::Kind::Thread, liveThreadPointer(replays, sighting.calls, slot, offset)});
    }
    return moment.then(instruction, visits);
}

} // namespace stopline::memory

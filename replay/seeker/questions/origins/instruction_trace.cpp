#include "replay/seeker/questions/origins/instruction_trace.h"

#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/wire.h"
#include "replay/seeker/questions/origins/step_recorder.h"

#include <algorithm>

namespace stopline::seek {

namespace {

/// At the entry of a function, the instructions before belong to its caller.
const StackFrame& frameBefore(const Stack& stack) {
    const StackFrame& top = stack.front();
    return top.function != nullptr && top.pc == top.function->begin && stack.size() > 1 ? stack[1] : top;
}

std::vector<Address> ascending(std::vector<Address> addresses) {
    std::erase(addresses, 0);
    std::ranges::sort(addresses);
    addresses.erase(std::unique(addresses.begin(), addresses.end()), addresses.end());
    return addresses;
}

/// Apart from its last store, it changes nothing that it has read, and nothing outside the stack.
bool isRepeatable(const std::vector<Step>& steps) {
    constexpr Address kStackDistance = 1 << 16;
    std::vector<flow::Part> read;
    for (const Step& step : std::span(steps).first(steps.size() - 1)) {
        if (step.kind > Step::Kind::MathCall) {
            return false;
        }
        for (const flow::Flow& one : step.flows) {
            std::ranges::copy(one.from, std::back_inserter(read));
            const bool inCallee = steps.front().frame.sp - one.to.at - 1 < kStackDistance;
            const bool isTemporary =
                one.to.base == flow::generalRegister(processor::kFramePointer) && one.to.index == 0 &&
                std::ranges::none_of(read, [&one](const auto& part) { return part.overlaps(one.to); });
            if (!flow::isRegister(one.to.at) && !inCallee && !isTemporary) {
                return false;
            }
        }
    }
    return true;
}

} // namespace

Position InstructionTracer::anchorBefore(const Mark& end, const Probe& atEnd, const Stack& stack,
                                         Address inside) const {
    const process::ProcessMemory& memory = atEnd.memory();
    const StackFrame& frame = frameBefore(stack);
    const Function* function = inside != 0 ? m_search.image().functionAt(inside) : frame.function;
    std::vector<Address> code =
        function != nullptr ? m_code.regionStarts(memory, *function) : std::vector<Address>();
    Wanted wanted;
    if (inside != 0) {
        code.push_back(inside);
    } else if (function != nullptr) {
        code.push_back(function->body != function->begin ? statementStart(*function, frame.pc - 1) : 0);
        wanted = m_search.inFrame(frame, {});
    } else { // the previous iteration of a library's loop, or the call of its function
        code = {frame.pc, &frame != &stack.back() ? m_code.callBefore(memory, std::next(&frame)->pc) : 0};
    }
    wanted.observed.code = ascending(code);
    for (const Window& window : m_search.windowsBefore(end)) {
        if (window.from.at.calls != end.calls) {
            break;
        }
        if (const auto found = m_search.lastIn(window, wanted)) {
            return found->hit.position;
        }
    }
    return Position::on({end.calls});
}

InstructionTrace InstructionTracer::before(const Mark& end, Address inside) const {
    constexpr int kMostLoops = 6;
    auto probe = m_search.replays().reach(end);
    const Stack lastStack = m_search.image().unwind(probe->tracee());
    const std::pair key(wire::encode(end), inside);
    if (!m_anchors.contains(key)) {
        m_anchors.emplace(key, anchorBefore(end, *probe, lastStack, inside));
    }
    Position& from = m_anchors.at(key);
    for (int loops = 0; loops < kMostLoops; ++loops) {
        probe = m_search.replays().reach(from.at);
        StepRecorder recorder(*probe, m_search.image(), m_code, lastStack);
        const auto loop = recorder.record(from, end);
        STOPLINE_LOG("traced ", recorder.trace().steps.size(), " instructions from ", from.at.text(), " to ",
                     end.text());
        if (!loop) {
            return std::move(recorder.trace());
        }
        const auto last = m_search.lastIn({loop->position, end}, {{{loop->trigger.address}}});
        from = last ? last->hit.position : loop->position;
    }
    throw SearchError("has too many loops before that place");
}

std::optional<InstructionTrace> InstructionTracer::repeatStatement(const Mark& store) const {
    const Address instruction = store.hops.back().trigger.instruction;
    const Function* function = m_search.image().functionAt(instruction);
    if (function == nullptr || function->body == function->begin) {
        return std::nullopt;
    }
    const auto probe = m_search.replays().reach(store);
    const flow::Instruction* decoded = m_code.at(probe->memory(), instruction);
    if (decoded == nullptr || probe->registers().pc() != instruction) {
        return std::nullopt;
    }
    probe->tracee().jumpTo(statementStart(*function, instruction));
    StepRecorder recorder(*probe, m_search.image(), m_code, {});
    const Mark here{store.calls};
    if (recorder.record(Position::on(here), here.then(Trigger::code(decoded->next))) ||
        recorder.trace().steps.empty() || !isRepeatable(recorder.trace().steps)) {
        return std::nullopt;
    }
    recorder.trace().begin = store;
    for (Step& step : recorder.trace().steps) {
        step.moment = store;
    }
    return std::move(recorder.trace());
}

Mark InstructionTracer::afterLastWriter(const InstructionTrace& later,
                                        const std::vector<flow::Part>& registers,
                                        const std::set<Address>& ignored) const {
    const bool inCall = m_search.image().moduleAt(later.stack.front().pc) == Module::Stopline;
    const StackFrame* frame = inCall ? programFrame(later.stack) : &later.stack.front();
    if (frame == nullptr || frame->function == nullptr || frame->pc == frame->function->begin) {
        return later.begin;
    }
    const process::ProcessMemory memory(m_search.replays().roots().back().slot->pid.load());
    std::vector<Address> code = m_code.writersOf(memory, *frame->function, registers);
    std::erase_if(code, [&ignored](Address one) { return ignored.contains(one); });
    const std::vector<Address> writers = code;
    code.push_back(frame->function->begin);
    const auto found = m_search.last(later.begin, m_search.inFrame(*frame, ascending(code)));
    if (!found) {
        return later.begin;
    }
    const Address pc = found->stack.front().pc;
    if (!std::ranges::binary_search(writers, pc)) {
        return found->moment();
    }
    // A call can end in a later segment.
    const auto probe = m_search.replays().reach(found->moment());
    Walk walk(*probe, found->hit.position, later.begin, {{m_code.after(memory, *frame->function, pc)}});
    const auto after = walk.next();
    return after ? after->position.at : later.begin;
}

} // namespace stopline::seek

#include "replay/seeker/questions/origins/step_recorder.h"

#include "replay/seeker/mechanisms/flow/bitwise.h"
#include "replay/seeker/questions/origins/math_call.h"

#include <algorithm>
#include <utility>

namespace stopline::seek {

namespace {

constexpr int kMostIterations = 48;

} // namespace

StepRecorder::StepRecorder(Probe& probe, ProgramImage& image, CodeMap& code, Stack lastStack)
    : m_probe(probe), m_image(image), m_code(code),
      m_lastStack(std::move(lastStack)), m_trace{{}, image.unwind(probe.tracee())} {
    const Stack& stack = m_trace.stack;
    m_calls.push_back({stack.back().cfa});
    for (std::size_t outer = stack.size() - 1; outer > 0; --outer) {
        const Activation caller{stack[outer].code, stack[outer - 1].cfa, stack[outer].cfa,
                                m_calls.back().caller};
        m_calls.push_back({stack[outer - 1].cfa, stack[outer].pc, std::make_shared<Activation>(caller)});
    }
}

Module StepRecorder::moduleAt(Address pc) {
    const auto [known, isNew] = m_modules.try_emplace(pc >> 12);
    return isNew ? known->second = m_image.moduleAt(pc) : known->second;
}

void StepRecorder::noteMath(Address pc, Module module) {
    Call& call = m_calls.back();
    if (std::exchange(m_mayEnter, false) && !call.math) {
        const MathCode code = mathCodeAt(m_image, pc);
        call.math = code != MathCode::None;
        call.vectors = code == MathCode::Vector
                           ? vectorArguments(m_probe.tracee().machine(), m_image.files().symbolAt(pc))
                           : call.vectors;
    }
    call.math = call.math || module == Module::Math;
}

bool StepRecorder::mayLeaveOut(const Call& call) const {
    const auto lasts =
        std::ranges::adjacent_find(m_lastStack, [&call](const StackFrame& inner, const StackFrame& outer) {
            return inner.cfa == call.cfa && outer.pc == call.returnAddress;
        });
    return call.step && lasts == m_lastStack.end();
}

bool StepRecorder::isTooLong(const Call& call) const {
    constexpr std::uint64_t kBudget = 8000;
    const std::uint64_t most = m_executed < kBudget || call.math ? 2000 : 60;
    return (call.loops > kMostIterations && !call.math) || m_executed - call.executedBefore > most;
}

void StepRecorder::leaveReturnedCalls() {
    std::vector<Step>& steps = m_trace.steps;
    for (; m_calls.size() > 1 && m_calls.back().cfa <= m_probe.registers().sp(); m_calls.pop_back()) {
        if (const Call& call = m_calls.back(); call.math && call.step) {
            const std::size_t first = *call.step;
            steps[first].flows = mathFlows(std::span(steps).subspan(first + 1), call.cfa, call.vectors);
            steps[first].kind = Step::Kind::MathCall;
            steps.resize(first + 1);
        }
    }
}

std::optional<Hit> StepRecorder::record(const Position& from, const Mark& to) {
    m_trace.begin = from.at;
    for (std::optional<Position> position = from; position;) {
        Walk walk(m_probe, *std::exchange(position, std::nullopt), to, {.everyInstruction = true});
        while (auto hit = walk.next()) {
            leaveReturnedCalls();
            const Module module = moduleAt(hit->trigger.address);
            Call& call = m_calls.back();
            noteMath(hit->trigger.address, module);
            // The loader's own calls look symbols up. Its first function preserves the arguments.
            const bool looksUp =
                module == Module::Loader && call.step && moduleAt(call.returnAddress) == module;
            if (looksUp || (module == Module::Stopline && m_calls.size() > 1) ||
                (isTooLong(call) && mayLeaveOut(call))) {
                position = leaveOutCall(*hit, to, module);
                break;
            }
            if (call.loops > kMostIterations && !call.math) {
                return hit;
            }
            if (const flow::Instruction* instruction = addStep(*hit);
                instruction != nullptr && instruction->repeated) {
                position = runTo(instruction->next, 0, hit->position, to);
                break;
            }
            if (const auto patches = DetourView(m_probe.memory()).patchesIn(hit->trigger.address, 1);
                !patches.empty()) {
                position = passDetour(patches.front(), hit->position, to);
                break;
            }
        }
    }
    leaveReturnedCalls();
    return std::nullopt;
}

const flow::Instruction* StepRecorder::addStep(const Hit& hit) {
    const Address pc = hit.trigger.address;
    const Address sp = m_probe.registers().sp();
    Call& call = m_calls.back();
    if (!m_trace.steps.empty()) {
        const Activation& before = m_trace.steps.back().frame;
        call.loops += before.cfa == call.cfa && pc <= before.code ? 1 : 0;
    }
    ++m_executed;
    Step& step = m_trace.steps.emplace_back(
        Step{Step::Kind::Instruction, hit.position.at, {pc, sp, call.cfa, call.caller}});
    const flow::Instruction* instruction = m_code.at(m_probe.memory(), pc);
    const bool matters = moduleAt(pc) != Module::Loader;
    if (instruction == nullptr) {
        step.kind = matters ? Step::Kind::Undecodable : step.kind;
        return nullptr;
    }
    step.next = instruction->next;
    step.name = instruction->name;
    if (matters) {
        step.flows = flow::flowsOf(*instruction, m_probe.tracee().machine());
        flow::joinCopies(step.flows);
        step.selects =
            instruction->mask != 0 || (!step.flows.empty() && step.flows.front().condition.size != 0);
    }
    m_mayEnter = instruction->branch == flow::Instruction::Branch::Call ||
                 (instruction->branch == flow::Instruction::Branch::Jump && !instruction->fallsThrough);
    if (instruction->branch == flow::Instruction::Branch::Call) {
        m_calls.push_back({sp, instruction->next, std::make_shared<Activation>(step.frame),
                           m_trace.steps.size() - 1, m_executed});
    }
    return instruction;
}

std::optional<Position> StepRecorder::leaveOutCall(const Hit& hit, const Mark& to, Module module) {
    // A segment starts deep inside the library.
    while (m_calls.size() > 2 && !m_calls.back().step &&
           moduleAt(m_calls.back().returnAddress) == Module::Stopline) {
        m_calls.pop_back();
    }
    const Call call = m_calls.back();
    m_calls.pop_back();
    const Stack stack = module == Module::Stopline ? m_image.unwind(m_probe.tracee()) : Stack();
    const auto entry = std::ranges::find(stack, call.cfa, &StackFrame::cfa);
    std::vector<Step>& steps = m_trace.steps;
    if (call.step) {
        steps.resize(*call.step + 1);
    } else {
        steps.push_back({Step::Kind::LoggedCall, hit.position.at, *call.caller, call.returnAddress});
    }
    auto after = runTo(call.returnAddress, call.cfa, hit.position, to);
    if (module != Module::Loader) {
        Step& step = steps.back();
        step.kind = module == Module::Stopline ? Step::Kind::LoggedCall : Step::Kind::LongCall;
        step.flows.clear();
        step.name = m_image.nameAt(entry != stack.end() ? entry->code : hit.trigger.address);
        step.returned = after ? after->at : to;
        step.inside = hit.trigger.address;
    }
    return after;
}

/// Other threads change the operand while this one waits, so the flows are taken again at its turn.
std::optional<Position> StepRecorder::passDetour(const DetourView::Patch& patch, const Position& from,
                                                 const Mark& to) {
    const auto [low, high] = std::minmax(patch.lockedCopy, patch.resume);
    Walk walk(m_probe, from, to, {{low, high}});
    while (const auto hit = walk.next()) {
        if (hit->trigger.address == patch.resume) {
            return hit->position;
        }
        if (const flow::Instruction* instruction = m_code.at(m_probe.memory(), patch.site)) {
            m_trace.steps.back().flows = flow::flowsOf(*instruction, m_probe.tracee().machine());
            m_trace.steps.back().turn = hit->position.at;
        }
    }
    return std::nullopt;
}

std::optional<Position> StepRecorder::runTo(Address pc, Address sp, const Position& from, const Mark& to) {
    Walk walk(m_probe, from, to, {{pc}});
    while (const auto hit = walk.next()) {
        if (m_probe.registers().sp() >= sp) {
            return hit->position;
        }
    }
    return std::nullopt;
}

} // namespace stopline::seek

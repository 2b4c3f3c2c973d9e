#include "replay/seeker/questions/registers/frame_recorder.h"

#include "replay/seeker/mechanisms/expression/syntax.h"

#include <algorithm>
#include <utility>

namespace stopline::seek {

namespace {

using expression::LocationRange;

constexpr std::uint64_t kVectorBytes = 16;

flow::Location locationOfRegister(unsigned number) {
    return number >= processor::kFirstVector ? flow::vectorRegister(number - processor::kFirstVector)
                                             : flow::generalRegister(number);
}

expression::ThreadView copyOfRegisters(const Registers& registers, const ThreadMachine& machine) {
    std::vector<std::string> vectors;
    vectors.reserve(processor::kVectorCount);
    for (unsigned number = 0; number < processor::kVectorCount; ++number) {
        vectors.push_back(machine.read(flow::vectorRegister(number), kVectorBytes));
    }
    return {registers.inDwarfOrder(), [vectors](unsigned number) { return vectors.at(number); },
            [](Address, std::uint64_t) { return std::string(); }};
}

/// The register that holds a value, or else all that the location reads.
void addRegisters(const LocationRange& range, const LocalPart& part, const ThreadMachine& machine,
                  HeldValue& held) {
    for (const unsigned number : range.registers) {
        const flow::Location at = locationOfRegister(number) + (range.isRegister ? part.offset : 0);
        const std::string bytes = machine.read(at, part.size);
        if (bytes == held.bytes) {
            held.cells = {{at, bytes}};
            held.derived = false;
            return;
        }
        held.cells.push_back({at, bytes});
    }
}

} // namespace

std::optional<Position> FrameRecorder::runTo(Probe& probe, Address pc, Address sp,
                                             const Window& window) const {
    Walk walk(probe, window.from, window.to, {{pc}});
    while (const auto hit = walk.next()) {
        if (probe.registers().sp() >= sp) {
            return hit->position;
        }
    }
    return std::nullopt;
}

std::optional<Position> FrameRecorder::returnToFrame(Probe& probe, const Window& window,
                                                     FramePath& path) const {
    constexpr std::size_t kMostFrames = 10'000;
    const Stack stack = m_search.image().unwind(probe.tracee(), kMostFrames);
    const auto own = std::ranges::find_if(
        stack, [this](const StackFrame& one) { return one.cfa == m_frame.cfa && m_code.contains(one.code); });
    if (own == stack.begin()) {
        return window.from;
    }
    path.lost = own == stack.end();
    const auto returned = path.lost ? std::nullopt : runTo(probe, own->pc, std::prev(own)->cfa, window);
    path.returnsTo = returned || path.lost ? 0 : own->pc;
    return returned;
}

bool FrameRecorder::isStuckAt(Address pc, const FramePath& path, int visits) const {
    // A replay that finds the last iteration costs about as much as so many steps.
    constexpr std::size_t kStepsOfReplay = 1500;
    constexpr int kVisitsOfUnknownLoop = 300;
    const auto& loops = m_code.graph().loops();
    return path.steps.size() > kStepsOfReplay && visits > 1 &&
           (visits > kVisitsOfUnknownLoop ||
            std::ranges::count(loops, pc, &expression::FlowGraph::Loop::header) != 0);
}

FramePath FrameRecorder::record(const Window& window, bool endsAtStop) {
    FramePath path;
    path.sightings.resize(m_parts.size());
    const auto probe = m_search.replays().reach(window.from.at);
    std::map<Address, int> visits;
    for (auto position = returnToFrame(*probe, window, path); position;) {
        Walk walk(*probe, *std::exchange(position, std::nullopt), window.to, {.everyInstruction = true});
        while (const auto hit = walk.next()) {
            const Address pc = hit->trigger.address;
            if (path.lost = !m_code.contains(pc); path.lost) {
                return path;
            }
            if (isStuckAt(pc, path, ++visits[pc])) {
                path.inLoop = hit;
                return path;
            }
            addStep(*probe, probe->tracee().machine(), hit->position.at, path);
            const flow::Instruction* instruction = m_instructions.at(probe->memory(), pc);
            if (instruction != nullptr &&
                (instruction->branch == flow::Instruction::Branch::Call || instruction->repeated)) {
                position =
                    runTo(*probe, instruction->next, probe->registers().sp(), {hit->position, window.to});
                const bool stays =
                    probe->registers().pc() == pc || probe->registers().pc() == instruction->next;
                path.returnsTo = position || stays ? 0 : instruction->next;
                break;
            }
        }
    }
    if (endsAtStop && !path.lost && path.returnsTo == 0) {
        // A faulting instruction has been reported already.
        if (window.to.endsWith(Trigger::Kind::End) && !path.steps.empty() &&
            path.steps.back() == probe->registers().pc()) {
            path.reachesStop = true;
            return path;
        }
        path.reachesStop = true;
        addStep(*probe, probe->tracee().machine(), window.to, path);
    }
    return path;
}

void FrameRecorder::addStep(const Probe& probe, const ThreadMachine& machine, const Mark& moment,
                            FramePath& path) {
    const Address pc = probe.registers().pc();
    if (pc == m_code.entry() && m_usesEntry && !m_entry) {
        m_entry = copyOfRegisters(probe.registers(), machine);
    }
    const flow::Instruction* instruction = m_instructions.at(probe.memory(), pc);
    const flow::Instruction* before =
        path.steps.empty() ? nullptr : m_instructions.at(probe.memory(), path.steps.back());
    const bool atStop = pc == m_code.stop().first;
    const std::uint64_t lastView = path.reachesStop && atStop ? m_code.stop().second : m_code.lastViewAt(pc);
    // Where paths join, the early views can belong to the code that falls through.
    const bool seesAllViews = (before != nullptr && before->next == pc) || !m_code.graph().isJoin(pc);
    const bool goesOn =
        !atStop && instruction != nullptr && instruction->branch == flow::Instruction::Branch::None;
    for (std::size_t part = 0; part < m_parts.size(); ++part) {
        const expression::FrameVariable& variable = m_variables[part];
        for (const LocationRange& range : variable.ranges) {
            if (range.begin.first == pc && m_check.precedesComputation(range, probe.memory())) {
                m_falseValues.insert(
                    {part, read(part, range.begin, probe, machine).value_or(HeldValue()).bytes});
            }
        }
        for (std::uint64_t view = lastView + 1; view-- > (seesAllViews ? 0 : lastView);) {
            const LocationRange* range = variable.rangeAt({pc, view});
            if (range != nullptr && goesOn && LocationRange::Point(instruction->next, 0) < range->end) {
                break; // it is read later
            }
            if (auto held = range != nullptr ? read(part, {pc, view}, probe, machine) : std::nullopt;
                held && !m_falseValues.contains({part, held->bytes})) {
                held->moment = moment;
                m_lastBytes[part] = held->bytes;
                std::optional<FramePath::Sighting>& last = path.sightings[part];
                std::optional<std::size_t> other;
                if (last) {
                    other = last->held.bytes == held->bytes ? last->otherValueAt : last->step;
                }
                last = {path.steps.size(), view, *std::move(held), other};
                break;
            }
        }
    }
    path.steps.push_back(pc);
}

std::optional<HeldValue> FrameRecorder::read(std::size_t part, LocationRange::Point point, const Probe& probe,
                                             const ThreadMachine& machine) {
    const LocalPart& wanted = m_parts[part];
    HeldValue held;
    const expression::ThreadView thread{
        probe.registers().inDwarfOrder(),
        [&machine](unsigned number) { return machine.read(flow::vectorRegister(number), kVectorBytes); },
        [&](Address address, std::uint64_t size) {
            return held.cells.emplace_back(Cell{address, probe.memory().read(address, size)}).bytes;
        },
        m_entry ? &*m_entry : nullptr};
    expression::Storage place;
    try {
        place = m_code.storageAt(m_variables[part], point)
                    .plus(expression::Term::word(std::int64_t(wanted.offset)))(thread);
    } catch (const expression::NoValue&) {
        return std::nullopt;
    } catch (const expression::Unsupported&) {
        return std::nullopt;
    }
    if (place.address) {
        held.bytes = probe.memory().read(*place.address, wanted.size);
        held.cells = {{*place.address, held.bytes}};
        held.inMemory = true;
    } else {
        for (std::size_t i = 0; i < std::min(wanted.size, place.bytes.size()) && place.bytes[i]; ++i) {
            held.bytes += *place.bytes[i];
        }
        const auto same = std::ranges::find(held.cells, held.bytes, &Cell::bytes);
        held.derived = same == held.cells.end();
        if (!held.derived) {
            held.cells = {Cell(*same)};
        } else if (held.cells.empty()) {
            addRegisters(*m_variables[part].rangeAt(point), wanted, machine, held);
        }
    }
    const bool trusted =
        held.bytes == m_lastBytes[part] || std::ranges::none_of(held.cells, [&](const Cell& cell) {
            return m_check.precedesStore(*m_variables[part].rangeAt(point), cell, probe.memory(), machine);
        });
    return trusted && held.bytes.size() == wanted.size ? std::optional(std::move(held)) : std::nullopt;
}

} // namespace stopline::seek

#include "replay/seeker/flow/x86_64/flow_builder.h"

#include <algorithm>

namespace stopline::flow {

FlowBuilder::FlowBuilder(const Instruction& instruction, const Machine& machine)
    : m_instruction(instruction), m_machine(machine), m_name(instruction.name) {
    m_name.remove_prefix(m_name.starts_with('v') ? 1 : 0);
    const auto valueOf = [&machine](Location at) { return isGeneral(at) ? machine.number(at) : 0; };
    for (const Argument& one : instruction.arguments) {
        if (one.kind == Argument::Kind::Immediate) {
            m_immediate = one.constant;
        } else if (one.kind == Argument::Kind::Register) {
            m_parts.push_back({one.base, one.size});
        } else {
            const Location address = one.constant + valueOf(one.base) + valueOf(one.index) * one.scale +
                                     (one.threadLocal ? machine.number(kThreadPointer) : 0);
            m_broadcast = one.broadcast ? std::optional(m_parts.size()) : std::nullopt;
            m_parts.push_back({address & ~kRegisters, one.size, one.base, one.index});
        }
    }
}

bool FlowBuilder::is(std::initializer_list<std::string_view> names) const {
    return std::ranges::find(names, m_name) != names.end();
}

bool FlowBuilder::startsWith(std::initializer_list<std::string_view> prefixes) const {
    return std::ranges::any_of(prefixes, [this](std::string_view one) { return m_name.starts_with(one); });
}

Part FlowBuilder::part(std::size_t argument) const {
    return argument < m_parts.size() ? m_parts[argument] : Part();
}

Part FlowBuilder::lane(std::size_t argument, std::uint64_t number, std::uint64_t size) const {
    const Part whole = part(argument);
    return whole.size == 0 ? whole : whole.piece(argument == m_broadcast ? 0 : number * size, size);
}

bool FlowBuilder::hasEqualInputs() const {
    return isRegister(part(first()).at) && part(first()).at == part(second()).at;
}

void FlowBuilder::add(Flow flow) {
    if (flow.to.size == 0) {
        return;
    }
    std::erase_if(flow.from, [](const Part& one) { return one.size == 0; });
    for (Part& source : flow.from) {
        source.value = source.size <= kRegisterBytes ? m_machine.read(source.at, source.size) : "";
    }
    const Part to = m_flows.emplace_back(std::move(flow)).to;
    if (isGeneral(to.at) && to.at % kRegisterBytes == 0 && to.size == 4) {
        m_flows.push_back({to.piece(4, 4)});
    }
}

void FlowBuilder::addLane(std::uint64_t number, Flow flow) {
    if (m_instruction.mask == 0 || number >= 64 ||
        (m_machine.number(m_instruction.mask) >> number & 1) != 0) {
        add(std::move(flow));
    } else if (m_instruction.zeroesMasked) {
        setConstant(flow.to);
    } else {
        copy(flow.to, flow.to);
    }
}

void FlowBuilder::keepUpperLanes(std::uint64_t size) {
    if (first() != 0) {
        copy(part(0).piece(size, 16 - size), part(first()).piece(size, 16 - size));
    }
}

std::vector<Flow> FlowBuilder::finish() {
    if (const Part to = part(0); isAvx() && isVector(to.at) && to.size < kRegisterBytes && !m_flows.empty() &&
                                 m_flows.front().to.overlaps(to)) {
        setConstant(to.piece(to.size, kRegisterBytes - to.size));
    }
    return std::move(m_flows);
}

std::uint64_t elementBytes(std::string_view suffix) {
    return suffix.ends_with("ss") || suffix.ends_with("ps") || suffix == "d"   ? 4
           : suffix.ends_with("sd") || suffix.ends_with("pd") || suffix == "q" ? 8
           : suffix == "w"                                                     ? 2
           : suffix == "b"                                                     ? 1
                                                                               : 0;
}

} // namespace stopline::flow

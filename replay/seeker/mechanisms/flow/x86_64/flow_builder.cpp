#include "replay/seeker/mechanisms/flow/x86_64/flow_builder.h"

#include <algorithm>

namespace stopline::flow {

FlowBuilder::FlowBuilder(const Instruction& instruction, const Machine& machine)
    : m_instruction(instruction), m_machine(machine), m_name(instruction.name) {
    m_name.remove_prefix(m_name.starts_with('v') ? 1 : 0);
    for (const Argument& one : instruction.arguments) {
        if (one.kind == Argument::Kind::Immediate) {
            m_immediate = one.constant;
        } else if (one.kind == Argument::Kind::Register) {
            m_parts.push_back({one.base, one.size});
        } else {
            m_broadcast = one.broadcast ? std::optional(m_parts.size()) : std::nullopt;
            m_parts.push_back({addressOf(one, machine) & ~kRegisters, one.size, one.base, one.index});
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

std::vector<Part> FlowBuilder::inputs() const {
    std::vector<Part> all;
    for (std::size_t i = 0; i < count(); ++i) {
        if (const Argument& one = m_instruction.arguments[i]; one.reads) {
            all.push_back(isVector(part(i).at)
                              ? part(i).piece(0, std::min<std::uint64_t>(one.usedBytes, one.size))
                              : part(i));
        }
    }
    for (const Argument& one : m_instruction.implicitReads) {
        all.push_back({one.base, one.size});
    }
    if (m_instruction.mask != 0) {
        all.push_back({m_instruction.mask, 8});
    }
    return all;
}

bool FlowBuilder::isSelected(std::uint64_t lane) const {
    return m_instruction.mask == 0 || lane >= 64 || (m_machine.number(m_instruction.mask) >> lane & 1) != 0;
}

void FlowBuilder::addToAllResults(Operation operation, const std::vector<Part>& sources) {
    for (std::size_t i = 0; i < count(); ++i) {
        if (m_instruction.arguments[i].writes) {
            add({part(i), operation, sources});
        }
    }
    for (const Argument& one : m_instruction.implicitWrites) {
        add({{one.base, one.size}, operation, sources});
    }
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
    if (isSelected(number)) {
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
    if (suffix.ends_with("ss") || suffix.ends_with("ps") || suffix == "d") {
        return 4;
    }
    if (suffix.ends_with("sd") || suffix.ends_with("pd") || suffix == "q") {
        return 8;
    }
    if (suffix == "w") {
        return 2;
    }
    if (suffix == "b") {
        return 1;
    }
    return 0;
}

} // namespace stopline::flow

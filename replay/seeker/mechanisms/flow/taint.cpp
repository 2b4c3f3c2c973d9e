#include "replay/seeker/mechanisms/flow/taint.h"

#include "replay/seeker/mechanisms/flow/bitwise.h"

#include <algorithm>

namespace stopline::flow {

void Taint::mark(const Part& part, Labels labels) {
    for (Location at = part.at; labels != 0 && at < part.end(); ++at) {
        m_bytes[at] |= labels;
    }
}

Taint::Labels Taint::in(const Part& part) const {
    Labels labels = 0;
    for (auto one = m_bytes.lower_bound(part.at); one != m_bytes.end() && one->first < part.end(); ++one) {
        labels |= one->second;
    }
    return labels;
}

Taint::Labels Taint::take(const Part& part) {
    const Labels labels = in(part);
    if (labels != 0) {
        m_bytes.erase(m_bytes.lower_bound(part.at), m_bytes.lower_bound(part.end()));
    }
    return labels;
}

Taint::Labels Taint::around(const Instruction& instruction, const Machine& machine) const {
    Labels labels = 0;
    for (const std::vector<Argument>* list : {&instruction.arguments, &instruction.implicitReads}) {
        for (const Argument& one : *list) {
            const Location at = one.kind == Argument::Kind::Memory ? addressOf(one, machine) : one.base;
            labels |= one.reads ? in({at, one.size}) : 0;
        }
    }
    return labels;
}

Taint::Labels Taint::inSources(const Flow& flow) const {
    Labels labels = 0;
    for (std::size_t i = 0; i < flow.from.size(); ++i) {
        const Labels own = in(flow.from[i]);
        labels |= own != 0 && !isMaskedOut(flow, i) ? own : 0;
    }
    return labels;
}

Taint::Labels Taint::pass(const Instruction& instruction, const std::vector<Flow>& flows,
                          const Machine& machine) {
    Labels used = in({instruction.mask, sizeof(Labels)});
    if (flows.empty() || instruction.branch != Instruction::Branch::None ||
        flows.front().operation == Operation::Unknown) {
        used |= around(instruction, machine);
    }
    if (const Argument* memory = instruction.access()) {
        used |= in({memory->base, kRegisterBytes}) | in({memory->index, kRegisterBytes});
    }
    Taint results;
    for (const Flow& one : flows) {
        used |= in(one.condition) | in(one.position);
        const Labels labels = inSources(one);
        if (labels == 0 || one.to.size > kRegisterBytes) {
            used |= labels;
        } else if (one.operation > Operation::Bitwise) {
            results.mark(one.to, labels);
        } else {
            const std::uint64_t step = one.truthTable != 0 ? sizeof(float) : 1;
            for (Location at = one.to.at; at < one.to.end(); at += step) {
                results.mark({at, step}, inSources(narrowed(one, {at, step})));
            }
        }
    }
    std::ranges::for_each(flows, [this](const Flow& one) { take(one.to); });
    m_bytes.merge(results.m_bytes);
    return used;
}

} // namespace stopline::flow

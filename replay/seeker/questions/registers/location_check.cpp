#include "replay/seeker/questions/registers/location_check.h"

#include <algorithm>

namespace stopline::seek {

bool LocationCheck::precedesStore(const expression::LocationRange& range, const Cell& cell,
                                  const process::ProcessMemory& memory, const flow::Machine& machine) {
    const auto followsStore = [&](Address address) {
        const flow::Instruction* before =
            m_code.contains(address - 1)
                ? m_instructions.at(memory, m_code.graph().instructionAt(address - 1))
                : nullptr;
        return before != nullptr &&
               std::ranges::any_of(flow::flowsOf(*before, machine), [&cell](const flow::Flow& one) {
                   return one.to.overlaps({cell.address, cell.bytes.size()});
               });
    };
    return !flow::isRegister(cell.address) && followsStore(range.end.first) &&
           !followsStore(range.begin.first);
}

bool LocationCheck::precedesComputation(const expression::LocationRange& range,
                                        const process::ProcessMemory& memory) {
    constexpr int kMostInstructions = 200;
    const auto starts = m_code.statementsAt(range.begin.first);
    const auto own = std::ranges::find(starts, range.begin.second - 1, &expression::StatementStart::view);
    if (range.computed || own == starts.end() || !m_code.marksStatements()) {
        return false;
    }
    // The integer arithmetic of a line is mostly for addresses and loops.
    const auto computes = [&range](const flow::Flow& one) {
        return one.operation >= flow::Operation::Add && one.operation <= flow::Operation::Maximum &&
               (one.real || (range.isRegister && !range.registers.empty() &&
                             one.to.at == flow::generalRegister(range.registers.front())));
    };
    const flow::Instruction* one = m_instructions.at(memory, range.begin.first);
    for (int count = 0; one != nullptr && count < kMostInstructions; ++count) {
        if (m_code.lineAt(one->address) == own->line && std::ranges::any_of(flow::flowsOf(*one), computes)) {
            return true;
        }
        const bool repeats = std::ranges::count(m_code.statementsAt(one->next), own->line,
                                                &expression::StatementStart::line) != 0;
        one = one->branch == flow::Instruction::Branch::None && !repeats
                  ? m_instructions.at(memory, one->next)
                  : nullptr;
    }
    return false;
}

} // namespace stopline::seek

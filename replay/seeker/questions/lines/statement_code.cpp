#include "replay/seeker/questions/lines/statement_code.h"

#include <algorithm>

namespace stopline::seek {

StatementCode::StatementCode(const FunctionEdges& edges, const ShownLines& shown, StatementValues& statements)
    : m_edges(edges), m_shown(shown), m_statements(statements) {
    using Branch = flow::Instruction::Branch;
    std::size_t block = 0;
    for (const flow::Instruction* one : edges.instructions()) {
        block += graph().isJoin(one->address) ? 1 : 0;
        m_steps.push_back({.instruction = one, .place = shown.placeOf(one->address), .block = block});
        m_indices[keyOf(m_steps.back().place.statement)].push_back(m_steps.size() - 1);
        block += one->branch == Branch::Jump || one->branch == Branch::Return ? 1 : 0;
    }
}

bool StatementCode::followsItsCondition(const Spot& statement) const {
    const std::vector<expression::Construct>& around = m_statements.constructsAround(statement);
    if (around.empty() || around.front().kind == expression::Construct::Kind::Loop) {
        return true;
    }
    return std::ranges::any_of(graph().jumpsControlling(statement.pc), [&](Address jump) {
        const Spot test = m_shown.placeOf(jump).statement;
        return test.file == statement.file && around.front().firstLine <= test.line &&
               test.line <= around.front().lastLine;
    });
}

} // namespace stopline::seek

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

bool StatementCode::leadsToTwin(Address jump, const Spot& statement) const {
    Spot other = m_shown.placeOf(jump).statement;
    const std::vector<expression::Construct>& around = m_statements.constructsAround(other);
    const auto own = m_statements.statementOf(statement);
    if (!own || around.empty() || around.front().kind == expression::Construct::Kind::Loop) {
        return false;
    }
    for (other.line = around.front().firstLine; other.line <= around.front().lastLine; ++other.line) {
        const auto text = m_statements.statementOf(other);
        if (text && text->firstLine() != own->firstLine() && text->key() == own->key()) {
            return true;
        }
    }
    return false;
}

std::vector<Spot> StatementCode::correctionsOf(const Spot& statement, const std::string& target) const {
    constexpr int kMostLines = 12;
    std::vector<Spot> found;
    for (Spot other = statement; ++other.line <= statement.line + kMostLines;) {
        if (m_statements.startOf(other).line != other.line ||
            std::ranges::count(m_statements.targetsOf(other), target) == 0) {
            continue;
        }
        const std::vector<expression::Construct>& around = m_statements.constructsAround(other);
        if (around.empty() || around.front().kind == expression::Construct::Kind::Loop ||
            around.front().firstLine <= statement.line) {
            break;
        }
        found.push_back(other);
    }
    return found;
}

bool StatementCode::followsItsCondition(const Spot& statement) const {
    const std::vector<expression::Construct>& around = m_statements.constructsAround(statement);
    if (around.empty() || around.front().kind == expression::Construct::Kind::Loop) {
        return true;
    }
    const std::vector<Address> jumps = graph().jumpsControlling(statement.pc);
    if (jumps.size() > 1 &&
        std::ranges::any_of(jumps, [&](Address jump) { return leadsToTwin(jump, statement); })) {
        return false;
    }
    return std::ranges::any_of(jumps, [&](Address jump) {
        const Spot test = m_shown.placeOf(jump).statement;
        return test.file == statement.file && around.front().firstLine <= test.line &&
               test.line <= around.front().lastLine;
    });
}

} // namespace stopline::seek

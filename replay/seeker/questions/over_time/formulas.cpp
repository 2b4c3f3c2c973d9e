#include "replay/seeker/questions/over_time/formulas.h"

#include "replay/seeker/mechanisms/expression/reductions.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/questions/lines/visit_list.h"

#include <bit>

namespace stopline::states {

namespace {

expression::Term termOfValue(const seek::VisitValue& value) {
    using expression::Number;
    using expression::Term;
    using enum seek::VisitValue::Kind;
    switch (value.kind) {
    case Signed:
        return Term::word(std::int64_t(value.bits));
    case Unsigned:
        return Term::constant(Number::ofBits(value.bits, {.kind = expression::NumberType::Kind::Unsigned}));
    case Float:
    case Double:
        return Term::constant(Number::ofReal(std::bit_cast<double>(value.bits),
                                             value.kind == Float ? sizeof(float) : sizeof(double)));
    case Missing:
    case Text:
        break;
    }
    return Term::failure(value.text);
}

seek::VisitValue computeRow(const std::string& text, const Computation::Row& row) try {
    using expression::Dialect;
    const auto dialect = Dialect(row.formula.dialect);
    expression::Scope scope{{.fortran = dialect == Dialect::Fortran}, {}};
    scope.python = dialect == Dialect::Python;
    for (std::size_t i = 0; i < row.operands.size(); ++i) {
        scope.given[expression::RankFormula::nameOf(i)] = {.value = termOfValue(row.operands[i])};
    }
    const std::set<std::string> hidden(row.formula.hidden.begin(), row.formula.hidden.end());
    const expression::RankFormula split = expression::splitAtRanks(expression::parse(text, dialect), hidden);
    return seek::visitValueOf(expression::compile(split.formula, scope)({}));
} catch (const std::runtime_error& reason) { // Unsupported or NoValue
    return {.kind = seek::VisitValue::Kind::Missing, .text = reason.what()};
}

} // namespace

std::vector<seek::VisitValue> computeFormulas(const Computation& computation) {
    std::vector<seek::VisitValue> values;
    values.reserve(computation.rows.size());
    for (const Computation::Row& row : computation.rows) {
        values.push_back(computeRow(computation.expression, row));
    }
    return values;
}

} // namespace stopline::states

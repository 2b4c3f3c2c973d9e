#include "replay/debugger/session/over_time/rank_reductions.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/tasks/task_group.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/over_time/seeker_tool.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

#include <bit>
#include <cmath>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using states::OverRanks;

namespace {

using ValueKind = seek::VisitValue::Kind;

/// The first group is empty for a string, and has the name of a reduction without "all" otherwise.
const QRegularExpression& callOverRanks() {
    static const QRegularExpression call(
        uR"re("(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'|(?<![\w.>$%])all(sum|min|max|count)\s*\()re"_s,
        QRegularExpression::CaseInsensitiveOption);
    return call;
}

bool isRealValue(const seek::VisitValue& value) {
    return value.kind == ValueKind::Float || value.kind == ValueKind::Double;
}

long double exactNumberOf(const seek::VisitValue& value) {
    if (isRealValue(value)) {
        return std::bit_cast<double>(value.bits);
    }
    return value.kind == ValueKind::Signed ? static_cast<long double>(std::int64_t(value.bits)) : value.bits;
}

seek::VisitValue missingValue(const std::string& why) {
    return {.kind = ValueKind::Missing, .text = why};
}

bool spansRanks(const states::Reading& reading) {
    return std::ranges::any_of(reading.operands,
                               [](const states::Operand& one) { return one.overRanks != OverRanks::No; });
}

/// Returns one operand's reduction, or the reason why a rank lacks its part.
seek::VisitValue totalOf(const MomentReadings& readings, const QVector<RankId>& ranks,
                         const states::Reading& model, std::size_t operand) {
    std::vector<seek::VisitValue> parts;
    for (const states::Reading& reading : readings) {
        const std::string rank = "on rank " + rankText(ranks.at(std::ssize(parts))).toStdString() + ": ";
        if (!reading.problem.empty()) {
            return missingValue(rank + reading.problem);
        }
        if (reading.formula != model.formula || reading.operands.size() != model.operands.size()) {
            return missingValue(rank + "the expression has another meaning");
        }
        if (parts.emplace_back(reading.operands[operand].value).kind == ValueKind::Missing) {
            return missingValue(rank + parts.back().text);
        }
    }
    return reduceOverRanks(model.operands[operand].overRanks, parts);
}

/// Collects the formulas of many moments for one run of the seeker.
class FormulaRows {
  public:
    explicit FormulaRows(const QString& expression) : m_computation{.expression = expression.toStdString()} {}

    void add(const MomentReadings& readings, const QVector<RankId>& ranks) {
        MomentValues& values = m_values.emplace_back(readings.size());
        const auto model = std::ranges::find_if(readings, spansRanks);
        if (model == readings.end()) {
            std::ranges::transform(readings, values.begin(), [](const states::Reading& one) {
                return one.operands.empty() ? missingValue(one.problem) : one.operands.front().value;
            });
            return;
        }
        states::Computation::Row row{.formula = model->formula};
        for (std::size_t i = 0; i < model->operands.size(); ++i) {
            const bool isOwn = model->operands[i].overRanks == OverRanks::No;
            row.operands.push_back(isOwn ? seek::VisitValue() : totalOf(readings, ranks, *model, i));
        }
        for (std::size_t rank = 0; rank < readings.size(); ++rank) {
            bool differs = rank == 0;
            for (std::size_t i = 0; i < row.operands.size(); ++i) {
                const std::vector<states::Operand>& own = readings[rank].operands;
                if (model->operands[i].overRanks == OverRanks::No) {
                    row.operands[i] = i < own.size() ? own[i].value : missingValue(readings[rank].problem);
                    differs = true;
                }
            }
            if (differs) {
                m_computation.rows.push_back(row);
            }
            m_uses.push_back(
                {.moment = m_values.size() - 1, .rank = rank, .row = m_computation.rows.size() - 1});
        }
    }

    Task<std::vector<MomentValues>> finish() {
        if (!m_uses.empty()) {
            const auto results =
                co_await askSeekerTool<MomentValues>(states::kComputeOption, wire::encode(m_computation));
            for (const Use& use : m_uses) {
                m_values[use.moment][use.rank] = results.at(use.row);
            }
        }
        co_return std::move(m_values);
    }

  private:
    struct Use {
        std::size_t moment = 0;
        std::size_t rank = 0;
        std::size_t row = 0;
    };

    states::Computation m_computation;
    std::vector<MomentValues> m_values;
    std::vector<Use> m_uses;
};

/// gdb prints a whole double like an integer, so this needs the value's type too.
Task<seek::VisitValue> partOfRank(InspectorApi& inspector, RankId rank, QString function, QString call) {
    const FrameId frame = co_await inspector.findFrame(rank, function);
    const mi::ValueTree part = co_await inspector.openValue(rank, frame, call);
    inspector.closeValue(rank, part.handle);
    const std::optional<long double> number = part.value == u"nan" ? std::nanl("") : numberIn(part.value);
    if (!number) {
        const EvaluatedValue again =
            co_await inspector.evaluate(rank, frame, call); // its error has the reason
        co_return failure(u"`%1` is no number"_s.arg(again.text));
    }
    static const QRegularExpression real(u"double|float|real"_s);
    if (part.type.contains(real)) {
        const bool isSingle = part.type.contains(u'4') || (part.type == u"float" && !frame.interpreted());
        const double value = isSingle ? double(float(*number)) : double(*number);
        co_return seek::VisitValue{.kind = ValueKind::Double, .bits = std::bit_cast<std::uint64_t>(value)};
    }
    const bool isLarge = *number > INT64_MAX;
    co_return seek::VisitValue{.kind = isLarge ? ValueKind::Unsigned : ValueKind::Signed,
                               .bits =
                                   isLarge ? std::uint64_t(*number) : std::uint64_t(std::int64_t(*number))};
}

/// All languages read this text alike. The call around it lets gdb's helpers compute `abs` and `isnan` of it.
QString literalOf(const seek::VisitValue& value) {
    QString text = visitValueText(value);
    if (const double real = std::bit_cast<double>(value.bits); isRealValue(value) && std::isfinite(real)) {
        text = QString::number(real, 'e', std::numeric_limits<double>::max_digits10 - 1);
    } else if (isRealValue(value)) {
        text = std::isnan(real) ? u"1e308*10*0"_s : u"%1*1e308*10"_s.arg(real < 0 ? -1 : 1);
    }
    return u"stopline_min(%1)"_s.arg(text);
}

/// Returns the position after the parenthesis that closes a call, or -1.
qsizetype endOfCall(const QString& text, qsizetype argument) {
    for (int depth = 1; argument < text.size();) {
        depth += int(text[argument] == u'(') - int(text[argument] == u')');
        ++argument;
        if (depth == 0) {
            return argument;
        }
    }
    return -1;
}

Task<seek::VisitValue> reduceNow(Uses<RankApi, InspectorApi> session, QString function, QString name,
                                 QString argument) {
    const QVector<RankId> ranks = everyRank(session.ranks());
    const QString call = u"stopline_%1(%2)"_s.arg(name, argument);
    std::vector<Task<seek::VisitValue>> requests;
    for (const RankId rank : ranks) {
        requests.push_back(partOfRank(session.inspector(), rank, function, call));
    }
    const std::vector<Result<seek::VisitValue>> answers = co_await allOf(requests);
    std::vector<seek::VisitValue> parts;
    for (const Result<seek::VisitValue>& answer : answers) {
        if (!answer) {
            co_return failure(u"all%1() needs all ranks, but on rank %2: %3"_s.arg(
                name, rankText(ranks.at(std::ssize(parts))),
                QString(answer.error().text).remove(u"stopline_"_s)));
        }
        parts.push_back(answer.value());
    }
    if (name == u"min" || name == u"max") {
        co_return reduceOverRanks(name == u"min" ? OverRanks::Min : OverRanks::Max, parts);
    }
    co_return reduceOverRanks(OverRanks::Sum, parts);
}

} // namespace

bool mayReduceOverRanks(const QString& expression) {
    for (const QRegularExpressionMatch& match : callOverRanks().globalMatch(expression)) {
        if (match.hasCaptured(1)) {
            return true;
        }
    }
    return false;
}

seek::VisitValue reduceOverRanks(OverRanks how, std::span<const seek::VisitValue> parts) {
    STOPLINE_ASSERT(how != OverRanks::No && !parts.empty(), "a reduction over the ranks has parts");
    seek::VisitValue result = parts.front();
    for (const seek::VisitValue& part : parts.subspan(1)) {
        const long double known = exactNumberOf(result);
        const long double further = exactNumberOf(part);
        if (how != OverRanks::Sum) {
            const bool isBeyond = how == OverRanks::Min ? further < known : further > known;
            result = isBeyond || std::isnan(known) ? part : result;
        } else if (isRealValue(result) || isRealValue(part)) {
            result = {.kind = ValueKind::Double,
                      .bits = std::bit_cast<std::uint64_t>(double(known) + double(further))};
        } else {
            result.bits += part.bits;
        }
    }
    return result;
}

Task<std::vector<MomentValues>> valuesOfReadings(QString expression, QVector<RankId> ranks,
                                                 std::vector<MomentReadings> moments) {
    FormulaRows rows(expression);
    for (const MomentReadings& readings : moments) {
        rows.add(readings, ranks);
    }
    co_return co_await rows.finish();
}

Task<QString> withReducedRanks(Uses<RankApi, InspectorApi> session, RankId asked, QString function,
                               QString expression) {
    QList<QRegularExpressionMatch> calls;
    for (const QRegularExpressionMatch& match : callOverRanks().globalMatch(expression)) {
        if (match.hasCaptured(1)) {
            calls.prepend(match); // an inner call comes before its outer one, and moves no earlier one
        }
    }
    for (const QRegularExpressionMatch& call : std::as_const(calls)) {
        const qsizetype end = endOfCall(expression, call.capturedEnd());
        const QString name = expression.mid(call.capturedStart(), call.capturedEnd(1) - call.capturedStart());
        const FrameId frame = currentFrame(session.inspector(), session.ranks().rank(asked));
        const Result<EvaluatedValue> own = co_await attempt(session.inspector().evaluate(asked, frame, name));
        if (own || end < 0) {
            continue;
        }
        const QString argument = expression.mid(call.capturedEnd(), end - 1 - call.capturedEnd());
        const seek::VisitValue total =
            co_await reduceNow(session, function, call.captured(1).toLower(), argument);
        expression.replace(call.capturedStart(), end - call.capturedStart(), literalOf(total));
    }
    co_return expression;
}

} // namespace stopline::replay

#include "app/verbs/state/lost_operands.h"

#include "app/verbs/state/last_value_report.h"
#include "replay/debugger/session/api/last_operands.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// It matches no member.
QRegularExpression variablePattern(const QString& name) {
    return QRegularExpression(uR"((?<![\w.$%])(?<!->|::))"_s + name + uR"((?![\w.%(\[]|->))"_s);
}

/// An assignment or a call in C must not be repeated with other values.
bool mayRepeat(const QString& expression) {
    static const QRegularExpression kEffect(uR"([="']|\+\+|--)"_s);
    static const QRegularExpression kCall(uR"([\w\])>]\s*\()"_s);
    return !expression.contains(kEffect) && !expression.contains(kCall);
}

Task<EvaluatedValue> valueOrNothing(Context& c, RankId rank, FrameId frame, QString expression) {
    const Result<EvaluatedValue> answer =
        co_await c.tryAsk(c.session.inspector().evaluate(rank, frame, expression));
    co_return answer ? answer.value() : EvaluatedValue();
}

} // namespace

Task<EvaluatedValue> recoverValue(Context& c, RankId rank, FrameId frame, QString expression) {
    if (!mayRepeat(expression)) {
        co_return EvaluatedValue();
    }
    OptimisedByRank found = co_await askAboutOperands(c, rank, expression);
    if (!hasAllOperands(found[rank])) {
        co_return EvaluatedValue();
    }
    const QString recovered = withLastOperands(expression);
    co_return co_await valueOrNothing(c, rank, frame, recovered);
}

Task<QString> reportLostOperands(Context& c, RankId rank, FrameId frame, QString expression) {
    static const QRegularExpression kInteger(uR"(^-?\d+$)"_s);
    QStringList names;
    for (const QRegularExpressionMatch& match :
         variablePattern(uR"([A-Za-z_]\w*)"_s).globalMatch(expression)) {
        names << match.captured();
    }
    names.removeDuplicates();
    names.removeOne(expression.trimmed());
    const QVector<RankId> ranks{rank};
    QStringList lost;
    bool isKnown = mayRepeat(expression);
    for (const QString& name : std::as_const(names)) {
        OptimisedByRank found = co_await askAboutPrinted(c, ranks, name);
        for (const LastValue& last : found[rank].lastOf(name)) {
            lost << u"%1 is optimised out (%2)"_s.arg(last.name, c.tidy(last.text()));
            isKnown = isKnown && last.name == name && last.value.contains(kInteger);
            expression.replace(variablePattern(name),
                               last.value.startsWith(u'-') ? u"(%1)"_s.arg(last.value) : last.value);
        }
    }
    if (isKnown && !lost.isEmpty()) {
        const EvaluatedValue value = co_await valueOrNothing(c, rank, frame, expression);
        if (!value.text.isEmpty()) {
            c.print(rank, u"with the last values, %1 = %2"_s.arg(expression, c.tidy(textWithDoubt(value))));
        }
    }
    co_return lost.join(u"; ");
}

} // namespace stopline::app

#include "replay/analyses/explain/inquest/frame_values.h"

#include "replay/debugger/session/api/evaluated_value.h"
#include "replay/debugger/session/language/language.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Task<FrameValues> askForValues(Inquest& inquest, RankFrame at, const char* helper) {
    const QJsonArray line{at.location.file, at.location.line};
    const Result<QJsonValue> rows =
        co_await attempt(inquest.session.queries.callHelper(at.rank, at.frame, helper, line));
    FrameValues values;
    for (const QJsonValue row : rows ? rows.value().toArray() : QJsonArray()) {
        const QString value = row[1].toString();
        const QString doubt = applicableDoubt(value, row[2].toString());
        values.append({row[0].toString(), textWithDoubt(value, doubt), row[3].toInt()});
    }
    co_return values;
}

/// Python writes modules, functions and objects without a text of their own in angle brackets, as gdb does
/// with a missing value.
bool showsValue(const QString& text) {
    return !text.isEmpty() && !text.startsWith(u'<');
}

FrameValues pythonNamesIn(QString code, int line) {
    static const QRegularExpression kSkipped(uR"(\w*"[^"]*"|\w*'[^']*'|#.*)"_s);
    static const QRegularExpression kName(
        uR"(\b(?!(?:if|elif|else|while|for|in|is|not|and|or|return|raise|assert|True|False|None)\b)[A-Za-z_]\w*+(?!\s*[.(]))"_s);
    code.replace(kSkipped, u" "_s);
    FrameValues names;
    for (const QRegularExpressionMatch& match : kName.globalMatch(code)) {
        if (const QString name = pythonLanguage().variableAt(code, match.capturedStart()); !name.isEmpty()) {
            addNewValues(names, {{name, {}, line}});
        }
    }
    return names;
}

/// Each one runs in a copy of the process.
Task<FrameValues> evaluateInPython(Inquest& inquest, RankFrame at, FrameValues names) {
    constexpr qsizetype kMostNames = 12;
    names.resize(std::min(names.size(), kMostNames));
    for (explain::Fact::Value& name : names) {
        const Result<EvaluatedValue> value =
            co_await attempt(inquest.session.inspector.evaluate(at.rank, at.frame, name.expression));
        name.text = value ? textWithDoubt(value.value()) : QString();
    }
    names.removeIf([](const auto& one) { return !showsValue(one.text); });
    co_return names;
}

} // namespace

Task<QVector<mi::Frame>> framesOfRank(Inquest& inquest, RankId rank) {
    return inquest.session.inspector.stack(rank);
}

Task<FrameValues> operandsOfLine(Inquest& inquest, RankFrame at) {
    if (!at.frame.interpreted()) {
        co_return co_await askForValues(inquest, at, "line_values.of_line");
    }
    const FrameValues names = pythonNamesIn(inquest.statementAt(at.location), at.location.line);
    FrameValues values = co_await evaluateInPython(inquest, at, names);
    const FrameValues arguments = co_await variablesOfFrame(inquest, at, true);
    addNewValues(values, arguments);
    co_return values;
}

Task<FrameValues> operandsOfConditions(Inquest& inquest, RankFrame at) {
    if (!at.frame.interpreted()) {
        return askForValues(inquest, std::move(at), "line_values.of_conditions");
    }
    static const QRegularExpression kCondition(uR"(^(if|elif|while|for)\b)"_s);
    FrameValues names;
    for (SourceLocation place = at.location; place.line > 0; --place.line) {
        const QString code = inquest.statementAt(place);
        if (code.startsWith(u"def ")) {
            break;
        }
        addNewValues(names, code.contains(kCondition) ? pythonNamesIn(code, place.line) : FrameValues());
    }
    return evaluateInPython(inquest, at, names);
}

Task<FrameValues> variablesOfFrame(Inquest& inquest, RankFrame at, bool onlyArguments) {
    const Result<QVector<mi::Variable>> rows =
        co_await attempt(inquest.session.inspector.variables(at.rank, at.frame));
    FrameValues values;
    for (const mi::Variable& row : rows ? rows.value() : QVector<mi::Variable>()) {
        if ((row.argument || !onlyArguments) && (!row.composite || at.frame.interpreted()) &&
            showsValue(row.value)) {
            addNewValues(values, {{row.name, textWithDoubt(row.value, row.doubt)}});
        }
    }
    co_return values;
}

void addNewValues(FrameValues& values, const FrameValues& more) {
    for (const explain::Fact::Value& one : more) {
        if (std::ranges::count(values, one.expression, &explain::Fact::Value::expression) == 0) {
            values << one;
        }
    }
}

} // namespace stopline::replay

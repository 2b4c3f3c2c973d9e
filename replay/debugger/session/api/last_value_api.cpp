#include "replay/debugger/session/api/last_value_api.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

QString LastValue::text() const {
    if (value.isEmpty()) {
        return u"no last value: "_s + remark;
    }
    return u"last value %1, at line %2"_s.arg(value, QString::number(line)) +
           (earlierIteration ? u" in an earlier iteration"_s : QString()) +
           (remark.isEmpty() ? QString() : u"; "_s + remark);
}

QString MergedVariable::text() const {
    return u"merged by the compiler: it shares %1 with %2"_s.arg(place, others.join(u", "));
}

QVector<LastValue> OptimisedVariables::lastOf(const QString& name, int hiddenBy) const {
    QVector<LastValue> found;
    std::ranges::copy_if(last, std::back_inserter(found), [&](const LastValue& one) {
        return one.hiddenBy == hiddenBy && one.name.startsWith(name) &&
               (one.name == name || u".%["_s.contains(one.name[name.size()]));
    });
    return found;
}

const MergedVariable* OptimisedVariables::mergedOf(const QString& name, int hiddenBy) const {
    const auto found = std::ranges::find(merged, name, &MergedVariable::name);
    return hiddenBy == 0 && found != merged.end() ? &*found : nullptr;
}

QStringList OptimisedVariables::linesAbout(const QString& name, int hiddenBy) const {
    QStringList lines;
    for (const LastValue& one : lastOf(name, hiddenBy)) {
        lines << (one.name == name ? QString() : one.name + u": "_s) + one.text();
    }
    if (const MergedVariable* shared = mergedOf(name, hiddenBy)) {
        lines << shared->text();
    }
    return lines;
}

bool hasOptimisedOut(const QVector<mi::Variable>& variables) {
    return std::ranges::any_of(
        variables, [](const mi::Variable& one) { return one.value.contains(u"<optimized out>"); });
}

/// The blocks are listed from the innermost one on, but the arguments can come first.
int hiddenByOf(const QVector<mi::Variable>& variables, qsizetype index) {
    int count = 0;
    for (qsizetype i = 0; i < variables.size(); ++i) {
        const bool inner = !variables[i].argument && (i < index || variables[index].argument);
        count += inner && variables[i].name == variables[index].name ? 1 : 0;
    }
    return count;
}

} // namespace stopline::replay

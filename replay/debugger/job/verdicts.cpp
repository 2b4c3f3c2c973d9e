#include "replay/debugger/job/verdicts.h"

#include "replay/model/symbols/function_label.h"
#include "replay/protocol/untyped_names.h"

#include <QObject>
#include <QRegularExpression>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString intervalText(const Verdict& verdict) {
    if (verdict.lastSegment == UINT64_MAX && verdict.state != Verdict::State::Impossible) {
        return QObject::tr("between event %1 and the exit").arg(verdict.firstEvent);
    }
    if (verdict.lastEvent <= verdict.firstEvent) {
        return QObject::tr("after event %1").arg(verdict.firstEvent);
    }
    return QObject::tr("between events %1 and %2").arg(verdict.firstEvent).arg(verdict.lastEvent);
}

bool differsByRounding(const verify::Variable& variable) {
    constexpr double kTolerance = 1e-11;
    const double live = QString::fromStdString(variable.live).toDouble();
    const double replayed = QString::fromStdString(variable.replayed).toDouble();
    const bool isReal = (variable.live + variable.replayed).find('.') != std::string::npos;
    return isReal && std::abs(live - replayed) < kTolerance * std::abs(live);
}

/// The names of the variable and its members, and the subscripts between them.
QStringList stepsOf(QString expression) {
    static const QRegularExpression prefix(uR"(^%1|\bthis->|\w+::)"_s.arg(
        QRegularExpression::escape(QString::fromLatin1(verify::kReachedPrefix))));
    static const QRegularExpression step(uR"([A-Za-z_]\w*|\[[^\]]*\]|(?<=\w)\([-\d, ]+\))"_s);
    QStringList steps;
    for (const QRegularExpressionMatch& found : step.globalMatch(expression.remove(prefix))) {
        steps << found.captured();
    }
    return steps;
}

/// A verdict names only the first differing element of an array, so other elements are not marked.
bool leadsTo(const QString& expression, const verify::Variable& variable) {
    const QStringList shown = stepsOf(expression);
    const QStringList differing = stepsOf(QString::fromStdString(variable.name));
    if (shown == QStringList{u"this"_s}) {
        return variable.root == "this";
    }
    return !shown.isEmpty() && differing.mid(0, shown.size()) == shown;
}

} // namespace

Verdict mergedVerdict(std::span<const Verdict> intervals) {
    if (intervals.empty()) {
        return {};
    }
    Verdict merged = *std::ranges::max_element(intervals, {}, &Verdict::state);
    if (merged.state == Verdict::State::Verified) {
        merged.lastEvent = intervals.back().lastEvent;
        merged.lastSegment = intervals.back().lastSegment;
    }
    for (const Verdict& one : intervals) {
        merged.comparedBytes = std::max(merged.comparedBytes, one.comparedBytes);
        merged.moreVariables = merged.moreVariables || one.moreVariables;
        for (const verify::Variable& variable : one.variables) {
            if (std::ranges::count(merged.variables, variableName(variable), variableName) == 0) {
                merged.variables.push_back(variable);
            }
        }
    }
    return merged;
}

bool mayDiffer(const RankView& view) {
    return !view.difference.isEmpty() || (view.verdict && view.verdict->state == Verdict::State::Differs);
}

QString verdictWord(const Verdict& verdict) {
    switch (verdict.state) {
    case Verdict::State::Exact:
    case Verdict::State::Verified:
        return u"verified"_s;
    case Verdict::State::Differs:
        return u"different"_s;
    case Verdict::State::Impossible:
    case Verdict::State::Pending:
        break;
    }
    return u"unchecked"_s;
}

QString verdictText(const Verdict& verdict, const QString& when) {
    const QString interval = when.isEmpty() ? intervalText(verdict) : when;
    constexpr std::size_t kMostNames = 5;
    const QString reason = QString::fromStdString(verdict.reason);
    switch (verdict.state) {
    case Verdict::State::Exact:
        return QObject::tr("is verified: it is a copy of the live rank");
    case Verdict::State::Verified:
        return QObject::tr("is verified %1").arg(interval);
    case Verdict::State::Impossible:
        return QObject::tr("is unchecked, and cannot be verified %1: it %2").arg(interval, reason);
    case Verdict::State::Pending:
        return QObject::tr("is unchecked so far");
    case Verdict::State::Differs:
        break;
    }
    QStringList names;
    for (std::size_t i = 0; i < std::min(verdict.variables.size(), kMostNames); ++i) {
        names << variableName(verdict.variables[i]);
    }
    const QString more = verdict.variables.size() > kMostNames || verdict.moreVariables
                             ? QObject::tr(" and others")
                             : QString();
    return QObject::tr("differs from the live run %1: %2")
        .arg(interval, names.isEmpty() ? QObject::tr("it %1").arg(reason) : names.join(u", "_s) + more);
}

QString variableName(const verify::Variable& variable) {
    return QString::fromStdString(variable.function.empty()
                                      ? variable.name
                                      : variable.name + " in " + debuginfo::functionLabel(variable.function));
}

QString variableText(const verify::Variable& variable) {
    const QString remark = differsByRounding(variable) ? QObject::tr(" (only rounding)") : QString();
    return variable.live.empty() ? variableName(variable)
                                 : QObject::tr("%1: %2 in the live run, %3 in the replay")
                                           .arg(variableName(variable), QString::fromStdString(variable.live),
                                                QString::fromStdString(variable.replayed)) +
                                       remark;
}

const verify::Variable* differenceIn(const RankView& view, const QString& expression, const QString& function,
                                     const QString& value) {
    static const QRegularExpression pointer(uR"(^(?:\([^=]*\) |@)?0x([0-9a-f]+))"_s);
    if (!view.verdict) {
        return nullptr;
    }
    const quint64 address = pointer.match(value).captured(1).toULongLong(nullptr, 16);
    const QString plainFunction = function.section(u'(', 0, 0).section(u"::"_s, -1);
    const auto found = std::ranges::find_if(view.verdict->variables, [&](const verify::Variable& one) {
        const bool visible = one.function.empty() || plainFunction == QString::fromStdString(one.function);
        return (address >= one.begin && address < one.end) ||
               (visible && !one.root.empty() && leadsTo(expression, one));
    });
    return found != view.verdict->variables.end() ? &*found : nullptr;
}

} // namespace stopline::replay

#include "replay/explanation/presentation.h"

#include "replay/describe/words.h"
#include "replay/report/html_parts.h"

#include <QJsonArray>

namespace stopline::explain {

using namespace Qt::StringLiterals;
using replay::htmlText;

namespace {

QString roleText(Step::Role role) {
    return role == Step::Role::Cause ? u"cause"_s : role == Step::Role::Input ? u"input"_s : u"effect"_s;
}

QString placeOf(const Step& step) {
    const QString place = replay::OriginLink{step.rank, step.event, step.location, {}, {}}.placeText();
    return u"[%1] %2"_s.arg(rankText(step.rank), place);
}

QString remarkOf(const Step& step) {
    return step.repeats > 1 ? step.text + u" (%1 links at this line)"_s.arg(step.repeats) : step.text;
}

QString elided(const QString& source) {
    constexpr qsizetype kWidth = 100;
    return source.size() > kWidth ? source.left(kWidth - 3) + u"..."_s : source;
}

/// Calls `line` with a label and a sentence, and `place` with each step and its number.
void layOut(const Explanation& explanation, const std::function<void(const QString&, const QString&)>& line,
            const std::function<void(int, const Step&)>& place) {
    if (!explanation.kind.isEmpty()) {
        line(u"Symptom:"_s, explanation.symptom);
    } else {
        line(explanation.interruption.isEmpty() ? u"No symptom found."_s : u"No symptom found so far."_s, {});
    }
    int number = 0;
    for (const Verdict& verdict : explanation.verdicts) {
        line(verdict.isConfirmed() ? u"Confirmed:"_s : u"Lead:"_s, verdict.claim);
        for (const Step& step : verdict.steps) {
            place(++number, step);
        }
        if (verdict.isConfirmed()) {
            line(u"Experiment:"_s, verdict.experiment);
        }
    }
    if (explanation.verdicts.empty() && !explanation.kind.isEmpty()) {
        line(u"No cause found."_s, {});
    }
    for (const QString& text : explanation.ruledOut) {
        line(u"Ruled out:"_s, text);
    }
    for (const QString& text : explanation.notes) {
        line(u"Note:"_s, text);
    }
    if (!explanation.interruption.isEmpty()) {
        line(u"Incomplete:"_s, explanation.interruption);
    }
}

QString paragraph(const QString& label, const QString& text) {
    return u"<p><b>%1</b> %2</p>\n"_s.arg(label, htmlText(text));
}

} // namespace

QString resultText(const Explanation& explanation) {
    return explanation.isConfirmed()       ? u"confirmed"_s
           : !explanation.verdicts.empty() ? u"lead"_s
           : explanation.kind.isEmpty()    ? u"no symptom"_s
                                           : u"no cause found"_s;
}

QStringList textLines(const Explanation& explanation) {
    QStringList lines;
    layOut(
        explanation,
        [&lines](const QString& label, const QString& text) {
            lines << u"%1 %2"_s.arg(label, text).trimmed();
        },
        [&lines](int number, const Step& step) {
            lines << u"%1. %2 "_s.arg(number, 3).arg(roleText(step.role), -6) +
                         u"%1  %2"_s.arg(placeOf(step), remarkOf(step)).trimmed();
            if (!step.source.isEmpty()) {
                lines << u"            | "_s + elided(step.source);
            }
        });
    return lines;
}

QJsonObject toJson(const Explanation& explanation) {
    const auto orNull = [](const QString& text) { return text.isEmpty() ? QJsonValue() : text; };
    QJsonArray verdicts;
    int number = 0;
    for (const Verdict& verdict : explanation.verdicts) {
        QJsonArray steps;
        for (const Step& step : verdict.steps) {
            const QJsonObject location{{u"file"_s, step.location.file},
                                       {u"line"_s, step.location.line},
                                       {u"function"_s, step.location.function}};
            steps << QJsonObject{{u"number"_s, ++number},
                                 {u"role"_s, roleText(step.role)},
                                 {u"rank"_s, step.rank.value()},
                                 {u"event"_s, qint64(step.event.value())},
                                 {u"location"_s, location},
                                 {u"source"_s, step.source},
                                 {u"text"_s, step.text},
                                 {u"repeats"_s, step.repeats},
                                 {u"reachable"_s, step.isReachable()}};
        }
        verdicts << QJsonObject{{u"claim"_s, verdict.claim},
                                {u"confirmed"_s, verdict.isConfirmed()},
                                {u"experiment"_s, orNull(verdict.experiment)},
                                {u"steps"_s, steps}};
    }
    return {{u"result"_s, resultText(explanation)},
            {u"kind"_s, orNull(explanation.kind)},
            {u"symptom"_s, orNull(explanation.symptom)},
            {u"verdicts"_s, verdicts},
            {u"ruledOut"_s, QJsonArray::fromStringList(explanation.ruledOut)},
            {u"notes"_s, QJsonArray::fromStringList(explanation.notes)},
            {u"incomplete"_s, orNull(explanation.interruption)}};
}

QString richText(const Explanation& explanation) {
    QString html;
    layOut(
        explanation, [&html](const QString& label, const QString& text) { html += paragraph(label, text); },
        [&html](int number, const Step& step) {
            html += u"<div style='margin-left: 12px'>%1. %2 <a href='#%1'>%3</a> &nbsp;%4</div>"_s.arg(
                QString::number(number), roleText(step.role), htmlText(placeOf(step)),
                htmlText(remarkOf(step)));
            html +=
                u"<div style='margin-left: 32px'><code>%1</code></div>"_s.arg(htmlText(elided(step.source)));
        });
    return html;
}

QByteArray htmlPage(const Explanation& explanation, const QStringList& command) {
    QString html = replay::htmlHead(u"Stopline explain: "_s + resultText(explanation), command);
    layOut(
        explanation, [&html](const QString& label, const QString& text) { html += paragraph(label, text); },
        [&html](int number, const Step& step) {
            html += u"<h3>%1. %2 %3 <small>%4</small></h3>\n"_s.arg(
                QString::number(number), roleText(step.role), htmlText(placeOf(step)),
                htmlText(remarkOf(step)));
            html += step.role == Step::Role::Cause
                        ? replay::sourceExcerpt({step.location.file, step.location.line, {}})
                    : step.source.isEmpty() ? QString()
                                            : u"<pre>%1</pre>"_s.arg(htmlText(step.source));
        });
    return (html + u"</body></html>\n"_s).toUtf8();
}

} // namespace stopline::explain

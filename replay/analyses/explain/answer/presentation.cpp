#include "replay/analyses/explain/answer/presentation.h"

#include "replay/analyses/checks/report/html_parts.h"
#include "replay/analyses/explain/answer/growth_plot.h"
#include "replay/analyses/explain/answer/next_commands.h"
#include "replay/model/describe/words.h"
#include "replay/model/symbols/function_label.h"
#include "replay/protocol/dependence_protocol.h"

#include <QJsonArray>

namespace stopline::explain {

using namespace Qt::StringLiterals;
using replay::htmlText;

namespace {

constexpr qsizetype kSourceWidth = 100;

QString roleText(const Verdict& verdict, const Step& step) {
    if (step.role != Step::Role::Cause) {
        return step.role == Step::Role::Input ? u"input"_s : u"effect"_s;
    }
    switch (verdict.blame) {
    case Verdict::Blame::Cause:
        return u"cause"_s;
    case Verdict::Blame::Either:
        return u"either"_s;
    default:
        return u"traced"_s;
    }
}

QString kindName(Symptom kind) {
    static constexpr std::array kNames{"",    "difference", "failure",    "killed", "deadlock",
                                       "nan", "misuse",     "unfinished", "number"};
    static_assert(kNames.size() == std::size_t(Symptom::Number) + 1);
    return QString::fromLatin1(kNames.at(std::size_t(kind)));
}

QString kindName(Fact::Kind kind) {
    static constexpr std::array kNames{"message", "stack", "throw", "stacks", "parting",   "variables",
                                       "nan",     "step",  "input", "memory", "difference"};
    static_assert(kNames.size() == std::size_t(Fact::Kind::Difference) + 1);
    return QString::fromLatin1(kNames.at(std::size_t(kind)));
}

QString functionOf(const replay::SourceLocation& location) {
    return elided(replay::functionLabel(location.function), kSourceWidth);
}

QString frameText(const replay::SourceLocation& location) {
    const QString where = location.known() ? lineText(location) : location.module.section(u'/', -1);
    return where.isEmpty() ? functionOf(location) : u"%1 (%2)"_s.arg(functionOf(location), where);
}

/// Has the nearest callers, and as many more as tell the step from others in the same function.
QString contextOf(const Verdict& verdict, const Step& step) {
    const auto textsOf = [](const Step& one) {
        QStringList texts;
        for (const replay::SourceLocation& caller : one.callers.value_or(QVector<replay::SourceLocation>())) {
            texts << frameText(caller);
        }
        return texts;
    };
    const QStringList callers = textsOf(step);
    qsizetype shown = step.role == Step::Role::Cause ? 3 : 2;
    for (const Step& other : verdict.steps) {
        const QStringList theirs =
            other.location.function == step.location.function ? textsOf(other) : callers;
        if (theirs != callers) {
            shown = std::max(shown, std::ranges::mismatch(callers, theirs).in1 - callers.begin() + 1);
        }
    }
    return step.location.known() && !step.location.function.isEmpty()
               ? (QStringList(u"in "_s + functionOf(step.location)) + callers.mid(0, shown)).join(u", from ")
               : QString();
}

QStringList bodyOf(const Fact& fact) {
    constexpr qsizetype kValueWidth = 120;
    constexpr qsizetype kLineWidth = 300;
    QStringList lines;
    for (const Fact::Frame& frame : fact.frames) {
        lines << u"%1 %2"_s.arg(frame.label, frameText(frame.location));
        if (!frame.source.isEmpty()) {
            lines << u"    | "_s + elided(frame.source, kSourceWidth);
        }
        const qsizetype first = lines.size();
        for (const Fact::Value& value : frame.values) {
            const QString text =
                u"%1 = %2"_s.arg(value.expression, elided(value.text.simplified(), kValueWidth));
            if (lines.size() > first && lines.last().size() + text.size() < kSourceWidth) {
                lines.last() += u", "_s + text;
            } else {
                lines << u"    "_s + text;
            }
        }
    }
    for (const QString& line : fact.lines) {
        lines << elided(line, kLineWidth);
    }
    return lines;
}

QStringList coverageTexts(const Explanation& explanation, QString (Exclusion::*text)() const) {
    QStringList texts;
    std::ranges::transform(explanation.exclusions, std::back_inserter(texts), text);
    texts.removeAll(QString());
    texts.removeDuplicates();
    return texts;
}

QString placeOf(const Step& step) {
    const QString place = replay::OriginLink{step.rank, step.event, step.location, {}, {}}.placeText();
    return u"[%1] %2"_s.arg(rankText(step.rank), place);
}

QString remarkOf(const Step& step) {
    return step.repeats > 1 ? step.text + u" (%1 links at this line)"_s.arg(step.repeats) : step.text;
}

/// One format of an answer.
struct Writer {
    std::function<void(const QString& label, const QString& sentence)> line;
    std::function<void(const QStringList&)> block;
    std::function<void(int number, const Verdict&, const Step&)> place;
    std::function<void(const GrowthPlot&)> plot = {};
};

QString labelOf(const Verdict& verdict) {
    if (!verdict.reachesSymptom) {
        return u"Fact:"_s;
    }
    return verdict.isConfirmed() ? u"Confirmed:"_s : u"Lead:"_s;
}

void addCommands(const QStringList& commands, const Writer& out) {
    if (!commands.isEmpty()) {
        out.block({u"Shown by `%1`."_s.arg(commands.join(u"`, `"))});
    }
}

void layOut(const Explanation& explanation, Part part, const Writer& out) {
    if (explanation.hasSymptom()) {
        out.line(u"Symptom:"_s, explanation.symptom);
    } else if (part == Part::Whole && explanation.isUndecided) {
        out.line(u"Could not decide:"_s, explanation.interruption);
    } else if (part == Part::Whole) {
        out.line(explanation.interruption.isEmpty() ? u"No symptom found."_s : u"No symptom found so far."_s,
                 {});
    }
    for (const auto& [kind, text] : explanation.otherSymptoms) {
        out.line(u"Other symptom:"_s, text);
    }
    for (const Fact& fact : explanation.facts) {
        out.line(u"Fact:"_s, fact.text);
        if (const QStringList body = bodyOf(fact); !body.isEmpty()) {
            out.block(body);
        }
        addCommands(fact.commands, out);
    }
    if (part == Part::Facts) {
        return;
    }
    int number = 0;
    for (const Verdict& verdict : explanation.verdicts) {
        out.line(labelOf(verdict), verdict.claim);
        if (verdict.plot) {
            out.plot(*verdict.plot);
        }
        for (const Step& step : verdict.steps) {
            out.place(++number, verdict, step);
        }
        addCommands(verdict.commands, out);
        if (verdict.isConfirmed() || !verdict.evidence.isEmpty()) {
            out.line(u"Experiment:"_s, verdict.isConfirmed() ? verdict.experiment : verdict.evidence);
        }
    }
    if (explanation.lead() == nullptr && explanation.hasSymptom()) {
        out.line(u"No cause found."_s, {});
    }
    for (const QString& text : coverageTexts(explanation, &Exclusion::ruledOutText)) {
        out.line(u"Ruled out:"_s, text);
    }
    for (const QString& text : coverageTexts(explanation, &Exclusion::gapText)) {
        out.line(u"Not ruled out:"_s, text);
    }
    for (const QString& text : explanation.notes) {
        out.line(u"Note:"_s, text);
    }
    if (!explanation.interruption.isEmpty() && !explanation.isUndecided) {
        out.line(u"Incomplete:"_s, explanation.interruption);
    }
    if (const QStringList next = nextCommands(explanation); !next.isEmpty()) {
        out.line(u"Next:"_s, u"In the debugger, try `%1`."_s.arg(next.join(u"`, `")));
    }
}

/// Without the places.
Writer htmlWriter(QString& html) {
    return {[&html](const QString& label, const QString& text) {
                html += u"<p><b>%1</b> %2</p>\n"_s.arg(label, htmlText(text));
            },
            [&html](QStringList lines) {
                std::ranges::transform(lines, lines.begin(), htmlText);
                html += u"<pre style='margin: 0 0 0 12px; white-space: pre-wrap'>%1</pre>\n"_s.arg(
                    lines.join(u'\n'));
            },
            {}};
}

QJsonObject locationJson(const replay::SourceLocation& location) {
    return {{u"file"_s, location.file}, {u"line"_s, location.line}, {u"function"_s, location.function}};
}

QJsonObject factJson(const Fact& fact) {
    QJsonArray frames;
    for (const Fact::Frame& frame : fact.frames) {
        QJsonObject values;
        for (const Fact::Value& value : frame.values) {
            values[value.expression] = value.text;
        }
        frames << QJsonObject{{u"label"_s, frame.label},
                              {u"location"_s, locationJson(frame.location)},
                              {u"source"_s, frame.source},
                              {u"values"_s, values}};
    }
    return {{u"kind"_s, kindName(fact.kind)},
            {u"text"_s, fact.text},
            {u"frames"_s, frames},
            {u"lines"_s, QJsonArray::fromStringList(fact.lines)},
            {u"commands"_s, QJsonArray::fromStringList(fact.commands)}};
}

QString dependenceKindName(dependences::Kind kind) {
    switch (kind) {
    case dependences::Kind::Value:
        return u"value"_s;
    case dependences::Kind::Index:
        return u"address"_s;
    default:
        return u"control"_s;
    }
}

} // namespace

QString resultText(const Explanation& explanation) {
    if (explanation.lead() != nullptr) {
        return explanation.isConfirmed() ? u"confirmed"_s : u"lead"_s;
    }
    if (explanation.hasSymptom()) {
        return u"no cause found"_s;
    }
    return explanation.isUndecided ? u"could not decide"_s : u"no symptom"_s;
}

QStringList textLines(const Explanation& explanation, Part part) {
    QStringList lines;
    Writer out;
    out.line = [&lines](const QString& label, const QString& text) {
        lines << u"%1 %2"_s.arg(label, text).trimmed();
    };
    out.block = [&lines](const QStringList& block) {
        for (const QString& line : block) {
            lines << u"    "_s + line;
        }
    };
    out.plot = [&lines](const GrowthPlot& plot) { lines << u"    "_s + plot.text(); };
    out.place = [&lines](int number, const Verdict& verdict, const Step& step) {
        lines << u"%1. %2 "_s.arg(number, 3).arg(roleText(verdict, step), -6) +
                     u"%1  %2"_s.arg(placeOf(step), remarkOf(step)).trimmed();
        if (!step.source.isEmpty()) {
            lines << u"            | "_s + elided(step.source, kSourceWidth);
        }
        if (const QString context = contextOf(verdict, step); !context.isEmpty()) {
            lines << u"            "_s + context;
        }
    };
    layOut(explanation, part, out);
    return lines;
}

QStringList GradualText::facts(const Explanation* soFar) {
    // Above the symptom, these facts would look like the program's output.
    const auto needsSymptom = [](const Fact& one) {
        return one.kind == Fact::Kind::Input || one.kind == Fact::Kind::Nan;
    };
    if (soFar == nullptr || (!soFar->hasSymptom() && std::ranges::any_of(soFar->facts, needsSymptom))) {
        return {};
    }
    const QStringList lines = withoutShown(textLines(*soFar, Part::Facts));
    m_shown << lines;
    return lines;
}

QStringList GradualText::rest(const Explanation& explanation) const {
    return withoutShown(textLines(explanation));
}

QStringList GradualText::withoutShown(QStringList lines) const {
    for (const QString& line : m_shown) {
        lines.removeOne(line);
    }
    return lines;
}

QJsonObject toJson(const Explanation& explanation) {
    const auto orNull = [](const QString& text) { return text.isEmpty() ? QJsonValue() : text; };
    QJsonArray facts;
    std::ranges::transform(explanation.facts, std::back_inserter(facts), factJson);
    QJsonArray verdicts;
    int number = 0;
    for (const Verdict& verdict : explanation.verdicts) {
        QJsonArray steps;
        for (const Step& step : verdict.steps) {
            QJsonArray callers;
            for (const replay::SourceLocation& caller :
                 step.callers.value_or(QVector<replay::SourceLocation>())) {
                callers << locationJson(caller);
            }
            steps << QJsonObject{{u"number"_s, ++number},
                                 {u"role"_s, roleText(verdict, step)},
                                 {u"rank"_s, step.rank.value()},
                                 {u"event"_s, qint64(step.event.value())},
                                 {u"location"_s, locationJson(step.location)},
                                 {u"callers"_s, callers},
                                 {u"source"_s, step.source},
                                 {u"text"_s, step.text},
                                 {u"repeats"_s, step.repeats},
                                 {u"reachable"_s, step.isReachable()}};
        }
        const QJsonValue growth = verdict.plot ? verdict.plot->json() : QJsonValue();
        const QJsonArray commands = QJsonArray::fromStringList(verdict.commands);
        if (!verdict.reachesSymptom) {
            facts << QJsonObject{{u"kind"_s, u"observation"_s}, {u"text"_s, verdict.claim},
                                 {u"frames"_s, QJsonArray()},   {u"lines"_s, QJsonArray()},
                                 {u"growth"_s, growth},         {u"steps"_s, steps},
                                 {u"commands"_s, commands}};
            continue;
        }
        verdicts << QJsonObject{{u"claim"_s, verdict.claim},
                                {u"confirmed"_s, verdict.isConfirmed()},
                                {u"experiment"_s, orNull(verdict.experiment)},
                                {u"evidence"_s, orNull(verdict.evidence)},
                                {u"growth"_s, growth},
                                {u"steps"_s, steps},
                                {u"commands"_s, commands}};
    }
    QJsonArray statements;
    for (const Dependence& one : explanation.dependences) {
        statements << QJsonObject{{u"rank"_s, one.rank.value()},
                                  {u"location"_s, locationJson(one.location)},
                                  {u"kind"_s, dependenceKindName(one.kind)},
                                  {u"distance"_s, one.distance}};
    }
    QJsonArray others;
    for (const auto& [kind, text] : explanation.otherSymptoms) {
        others << QJsonObject{{u"kind"_s, kindName(kind)}, {u"symptom"_s, text}};
    }
    return {{u"result"_s, resultText(explanation)},
            {u"kind"_s, orNull(kindName(explanation.kind))},
            {u"symptom"_s, orNull(explanation.symptom)},
            {u"otherSymptoms"_s, others},
            {u"next"_s, QJsonArray::fromStringList(nextCommands(explanation))},
            {u"facts"_s, facts},
            {u"verdicts"_s, verdicts},
            {u"dependences"_s, statements},
            {u"ruledOut"_s, QJsonArray::fromStringList(coverageTexts(explanation, &Exclusion::ruledOutText))},
            {u"notRuledOut"_s, QJsonArray::fromStringList(coverageTexts(explanation, &Exclusion::gapText))},
            {u"notes"_s, QJsonArray::fromStringList(explanation.notes)},
            {u"incomplete"_s, orNull(explanation.interruption)}};
}

QString richText(const Explanation& explanation, Part part) {
    QString html;
    Writer out = htmlWriter(html);
    out.place = [&html](int number, const Verdict& verdict, const Step& step) {
        html += u"<div style='margin-left: 12px'>%1. %2 <a href='#%1'>%3</a> &nbsp;%4 &nbsp;<i>%5</i></div>"_s
                    .arg(QString::number(number), roleText(verdict, step), htmlText(placeOf(step)),
                         htmlText(remarkOf(step)), htmlText(contextOf(verdict, step)));
        html += u"<div style='margin-left: 32px'><code>%1</code></div>"_s.arg(
            htmlText(elided(step.source, kSourceWidth)));
    };
    out.plot = [&html](const GrowthPlot& plot) {
        const QString image = u"<img src='growth:plot'>"_s;
        html += plot.slice.isEmpty()
                    ? u"<div>%1</div>"_s.arg(image)
                    : u"<div><a href='growth:array'>%1<br>Show %2 in the whole array</a></div>"_s.arg(
                          image, htmlText(plot.element));
    };
    layOut(explanation, part, out);
    return html;
}

QByteArray htmlPage(const Explanation& explanation, const QStringList& command) {
    QString html = replay::htmlHead(u"Stopline explain: "_s + resultText(explanation), command);
    Writer out = htmlWriter(html);
    out.place = [&html](int number, const Verdict& verdict, const Step& step) {
        html += u"<h3>%1. %2 %3 <small>%4</small></h3>\n<p>%5</p>\n"_s.arg(
            QString::number(number), roleText(verdict, step), htmlText(placeOf(step)),
            htmlText(remarkOf(step)), htmlText(contextOf(verdict, step)));
        if (step.role == Step::Role::Cause) {
            html += replay::sourceExcerpt({step.location.file, step.location.line, {}});
        } else if (!step.source.isEmpty()) {
            html += u"<pre>%1</pre>"_s.arg(htmlText(step.source));
        }
    };
    out.plot = [&html](const GrowthPlot& plot) { html += plot.svg(); };
    layOut(explanation, Part::Whole, out);
    return (html + u"</body></html>\n"_s).toUtf8();
}

} // namespace stopline::explain

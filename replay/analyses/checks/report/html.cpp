#include "replay/analyses/checks/report/report.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/kept_sources.h"
#include "replay/analyses/checks/report/diagram_excerpt.h"
#include "replay/analyses/checks/report/html_parts.h"
#include "replay/model/symbols/function_label.h"

#include <QFileInfo>
#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr QStringView kPageStart = uR"page(<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<style>
:root { color-scheme: light dark; --page: #fff; --ink: #1c2128; --dim: #59636e; --panel: #f4f6f8; --rule: #c9d1d9;
  --error: #b93a00; --warning: #8a6100; --note: #0069a6; --mark: #ffe2cf }
@media (prefers-color-scheme: dark) { :root { --page: #16191d; --ink: #e3e7eb; --dim: #9ba5b0; --panel: #22272e;
  --rule: #48515b; --error: #ff9563; --warning: #e6b84d; --note: #6cbcf0; --mark: #55301c } }
body { font: 15px/1.5 system-ui, sans-serif; max-width: 64rem; margin: 2rem auto; padding: 0 1rem;
  background: var(--page); color: var(--ink); overflow-wrap: anywhere }
h1 { font-size: 1.5rem } h2 { font-size: 1.1rem; margin: 0 } h3 { font-size: .9rem; margin: 1rem 0 .3rem }
section { border-top: 1px solid var(--rule); margin-top: 1.5rem; padding-top: 1.2rem }
pre { background: var(--panel); padding: .6rem; margin: .3rem 0; overflow-x: auto; font-size: 13px; tab-size: 4 }
pre small { font-size: inherit } mark { background: var(--mark); color: inherit } a { color: inherit } small { color: var(--dim); font-weight: normal }
td { padding: .1rem 1.2rem .1rem 0 } .error { color: var(--error) } .warning { color: var(--warning) } .note { color: var(--note) }
svg { display: block; max-width: 100% } svg text { fill: var(--ink); font-size: 12px; dominant-baseline: central }
g text { text-anchor: middle } rect { fill: var(--panel); stroke: var(--dim) } .row { stroke: var(--rule) }
.marked rect { fill: var(--mark); stroke: var(--error); stroke-width: 2 } .open { stroke-dasharray: 4 3 }
.message { stroke: var(--ink); marker-end: url(#arrow) } marker { fill: var(--ink) } .collective { stroke: var(--rule); stroke-width: 4 }
</style>
)page";
constexpr QStringView kBodyStart =
    uR"(</head><body><svg height="0"><marker id="arrow" markerWidth="8" markerHeight="6" refX="8" refY="3" orient="auto"><path d="M0 0L8 3L0 6z"/></marker></svg>)";

} // namespace

QString htmlHead(const QString& title, const QStringList& command) {
    return u"%1<title>%2</title>%3\n<h1>%2</h1><pre>%4</pre>"_s.arg(kPageStart, htmlText(title), kBodyStart,
                                                                    htmlText(command.join(u' ')));
}

QString htmlText(const QString& text) {
    static const QRegularExpression controls(uR"([\x00-\x08\x0b\x0c\x0e-\x1f])"_s);
    return text.toHtmlEscaped().replace(controls, u"\ufffd"_s);
}

QString sourceExcerpt(const FindingSource& source) {
    constexpr int kContext = 3;
    constexpr qsizetype kLongestLine = 400;
    QFile file(fromNative(source::keptPathOf(toNative(source.file))));
    if (source.line <= 0 || !QFileInfo(file).isFile() || !file.open(QIODevice::ReadOnly | QIODevice::Text)) {
        return source.line > 0
                   ? u"<small>The source file cannot be read.</small>"_s
                   : u"<small>No source line. Compile this code with -g; it may belong to a library.</small>"_s;
    }
    QStringList lines;
    for (int number = 1; number - kContext <= source.line && !file.atEnd(); ++number) {
        const QString text = QString::fromUtf8(file.readLine()).remove(u'\n').left(kLongestLine);
        if (number >= source.line - kContext) {
            const QString line = u"%1  "_s.arg(number, 5) + htmlText(text);
            lines << (number == source.line ? u"<mark>%1</mark>"_s.arg(line) : line);
        }
    }
    return u"<pre>%1</pre>"_s.arg(lines.join(u'\n'));
}

namespace {

QString stackBlock(const FindingSide& side) {
    QStringList lines = stackLines(side.stack, true);
    for (qsizetype i = 0; i < lines.size(); ++i) {
        const bool users = side.stack[std::size_t(i)].owner == CodeOwner::User;
        lines[i] = users ? htmlText(lines[i]) : u"<small>%1</small>"_s.arg(htmlText(lines[i]));
    }
    return lines.size() > 1 || side.source.approximate ? u"<pre>%1</pre>"_s.arg(lines.join(u'\n'))
                                                       : QString();
}

/// The frames of these ranks from `depth` inwards, as an indented tree.
QString mergedStacks(const CheckReport& report, const QVector<RankId>& ranks, std::size_t depth) {
    std::map<QString, QVector<RankId>> callees;
    for (const RankId rank : ranks) {
        if (const auto& stack = report.stacks[std::size_t(rank.value())]; depth < stack.size()) {
            const FindingSource& frame = stack[depth];
            const QString function = functionLabel(frame.function);
            callees[frame.line > 0 ? function + u' ' + frame.shortText() : function] << rank;
        }
    }
    QString text;
    for (const auto& [frame, members] : callees) {
        text += u"%1%2  <small>%3</small>\n"_s.arg(QString(qsizetype(2 * depth), u' '), htmlText(frame),
                                                   ranksPhrase(members)) +
                mergedStacks(report, members, depth + 1);
    }
    return text;
}

} // namespace

QString findingSection(const CheckReport& report, const Finding& finding, int number) {
    constexpr std::size_t kMostSides = 8;
    QString html =
        uR"(<section id="f%1"><h2><span class="%2">%2</span> %3 <small>%4</small></h2><p>%5<br><small>%6</small></p>)"_s
            .arg(QString::number(number), levelText(finding.level), finding.rule().id, finding.extentText(),
                 htmlText(finding.text), finding.rule().advice);
    const auto sides = std::span(finding.sides).first(std::min(finding.sides.size(), kMostSides));
    for (auto side = sides.begin(); side != sides.end(); ++side) {
        html += u"<h3>%1 <small>%2 %3</small></h3>"_s.arg(
            htmlText(side->source.shortText()), ranksPhrase(side->ranks),
            side->action.isEmpty() ? QString() : u"· "_s + htmlText(side->action));
        if (side + 1 == sides.end() || (side + 1)->site != side->site) {
            html += sourceExcerpt(side->source);
        }
        html += stackBlock(*side);
    }
    if (const QString diagram = diagramExcerpt(*report.timeline, finding); !diagram.isEmpty()) {
        html +=
            u"<h3>Calls around it <small>time runs to the right; dashed calls and messages never completed</small></h3>"_s +
            diagram;
    }
    return html + u"</section>\n"_s;
}

QByteArray htmlReport(const CheckReport& report) {
    const QString title =
        (report.savedRanks.isEmpty() ? u"Stopline check: "_s : u"Stopline flight recorder: "_s) +
        findingTotals(report.findings, report.suppressed);
    QString html = htmlHead(title, report.command);
    if (!report.circumstances.isEmpty()) {
        html += u"<p>%1</p>"_s.arg(htmlText(report.circumstances));
    }
    if (!report.recording.isEmpty()) {
        html +=
            u"<p>To go back to the moment before a finding, open <code>%1</code> with <code>stopline open</code>.</p>"_s
                .arg(htmlText(report.recording));
    }
    QString index;
    QString sections;
    int number = 0;
    for (const Finding& finding : report.findings) {
        sections += findingSection(report, finding, ++number);
        index +=
            uR"(<tr><td class="%1">%1</td><td><a href="#f%2">%3</a></td><td>%4</td><td>%5</td></tr>)"_s.arg(
                levelText(finding.level), QString::number(number), finding.rule().id,
                finding.sides.empty() ? QString() : htmlText(finding.sides.front().source.shortText()),
                finding.extentText());
    }
    html += (number > 1 ? u"<table>%1</table>\n"_s.arg(index) : QString()) + sections;
    if (!report.variables.isEmpty()) {
        html +=
            u"<section><h2>Variables <small>when the job ended</small></h2><pre>%1</pre></section>\n"_s.arg(
                htmlText(report.variables));
    }
    if (!report.unchecked.isEmpty()) {
        html += u"<section><h2>Not checked</h2><ul>"_s;
        for (const QString& feature : report.unchecked) {
            html += u"<li>%1</li>"_s.arg(htmlText(feature));
        }
        html += u"</ul></section>\n"_s;
    }
    QVector<RankId> ranks;
    for (std::size_t i = 0; i < report.stacks.size(); ++i) {
        ranks << RankId(std::int32_t(i));
    }
    if (!ranks.isEmpty()) {
        html +=
            u"<section><h2>Merged stacks <small>when the job ended</small></h2><pre>%1</pre></section>\n"_s
                .arg(mergedStacks(report, ranks, 0));
    }
    if (!report.savedRanks.isEmpty()) {
        html += u"<section><h2>Saved ranks</h2><pre>%1</pre></section>\n"_s.arg(htmlText(report.savedRanks));
    }
    if (!report.output.isEmpty()) {
        html += u"<section><h2>Program output</h2><pre>%1</pre></section>\n"_s.arg(htmlText(report.output));
    }
    return (html + u"</body></html>\n"_s).toUtf8();
}

} // namespace stopline::replay

#include "app/dispatch/argument_errors.h"
#include "app/verbs/json_values.h"
#include "app/verbs/questions/parting_call.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/inspect/stack_tree.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString headlineOf(Question& question, RankId rank, const QString& file, const seek::LineReasons& reasons) {
    const QString place = lineText({file, reasons.line, {}, {}});
    if (reasons.runs != 0) {
        const QString ran = u"%1 ran %2"_s.arg(place, timesText(reasons.runs));
        return reasons.outcomes.empty() ? u"%1; no condition of its function was tested on the way"_s.arg(ran)
                                        : ran;
    }
    QStringList names;
    std::ranges::transform(reasons.uncalled, std::back_inserter(names), QString::fromStdString);
    QString text = question.negative(rank, u"%1 did not run"_s.arg(place));
    if (!names.isEmpty()) {
        text += u"; never called: "_s + names.join(u", ");
    }
    if (reasons.isUnreached) {
        text += u"; control was on its way there, but has not arrived"_s;
    }
    return text;
}

/// Returns the text, and adds the data.
QStringList describeReasons(Context& c, Question& question, RankId rank, const QString& file,
                            const seek::LineReasons& reasons) {
    QStringList lines{headlineOf(question, rank, file, reasons)};
    QJsonArray branches;
    std::string place;
    for (const seek::BranchOutcome& one : reasons.outcomes) {
        const SourceLocation location = locationOfSpot(one.spot);
        if (std::exchange(place, one.spot.place()) != one.spot.place()) {
            lines << u"  %1: %2"_s.arg(lineText(location), question.sourceOf(one.spot));
        }
        const QString operands = question.textOf(one.operands);
        const bool isOwn =
            location.line == reasons.line && lineText(location) == lineText({file, location.line, {}, {}});
        const QString there = isOwn ? u"its own test held"_s : u"led there"_s;
        const QString away = isOwn ? u"its own test failed"_s : u"led away"_s;
        QString text = u"    %1 %2"_s.arg(one.leadsToLine ? there : away, timesText(one.count));
        if (!operands.isEmpty()) {
            text += (one.count == 1 ? u", with %1"_s : u", last with %1"_s).arg(operands);
        }
        QJsonObject json{{u"location"_s, toJson(location)},
                         {u"towards"_s, one.leadsToLine},
                         {u"count"_s, qint64(one.count)},
                         {u"operands"_s, namedValuesJson(one.operands)}};
        if (one.spot.pc != 0) { // racing threads can go another way in each replay
            const qint64 row = question.addRow(rank, one.spot, operands);
            text += u" (goto-visit %1)"_s.arg(row);
            json[u"visit"] = row;
        }
        lines << text;
        branches << json;
    }
    QJsonArray uncalled;
    std::ranges::transform(reasons.uncalled, std::back_inserter(uncalled), QString::fromStdString);
    c.reply.list(u"reasons") << QJsonObject{
        {u"rank"_s, toJson(rank)},        {u"line"_s, reasons.line}, {u"runs"_s, qint64(reasons.runs)},
        {u"exact"_s, !reasons.isBlurred}, {u"uncalled"_s, uncalled}, {u"branches"_s, branches}};
    if (reasons.isBlurred) {
        question.note(
            u"the code is optimised, so branches can be merged, moved or replaced by arithmetic; a debug build gives the exact ones"_s);
    }
    return lines;
}

Task<> whyVerb(Context& c) {
    constexpr std::size_t kMostGroups = 8;
    const QuestionLine line = QuestionLine::parse(c.line.rest);
    QString file = line.subject.section(u':', 0, -2);
    int number = line.subject.section(u':', -1).toInt();
    if (line.subject.isEmpty() ? line.hasSteps : !line.subject.contains(u':') || number < 1) {
        co_return wrongArgument(c.line, u"FILE:LINE", u"a place such as solver.c:80", line.subject);
    }
    const QString defaultRanks = line.subject.isEmpty() ? u"all"_s : QString();
    RankRanges ranges = co_await rangesOf(c, line, defaultRanks);
    if (line.subject.isEmpty()) {
        const PartingCall parting = co_await findPartingCall(c, ranges);
        c.print(parting.text + u". Since they last agreed:"_s);
        file = QString::fromStdString(parting.line.file);
        number = parting.line.line;
        ranges = parting.ranges;
    }
    c.reply.set(u"file", file);
    Question question(c, ranges);
    for (const auto& [rank, range] : ranges) {
        question.add(rank, seek::WhyRequest{range, file.toStdString(), number});
    }
    const std::map<RankId, seek::LineReasons> answers = co_await question.ask<seek::LineReasons>();

    using Group = std::pair<QStringList, QVector<RankId>>;
    std::vector<Group> groups;
    for (const auto& [rank, reasons] : answers) {
        const QStringList text = describeReasons(c, question, rank, file, reasons);
        const auto known = std::ranges::find(groups, text, &Group::first);
        (known != groups.end() ? *known : groups.emplace_back(text, QVector<RankId>())).second << rank;
        if (reasons.line != number) {
            question.note(u"line %1 has no code, so line %2 was used"_s.arg(number).arg(reasons.line));
        }
    }
    if (groups.size() > kMostGroups && !line.listsAll) {
        question.note(
            u"further ranks have %1 other answers; name them with `rank`"_s.arg(groups.size() - kMostGroups));
        groups.resize(kMostGroups);
    }
    for (const auto& [text, ranks] : groups) {
        c.print(u"[%1] %2"_s.arg(ranksText(ranks), text.first()));
        c.reply.text << text.mid(1);
    }
    question.finish();
    co_return Unit{};
}

} // namespace

void addWhyVerb(Registry& registry) {
    registry.add({.usage = u"why [FILE:LINE [steps A[-B]] [all]] [rank RANKS]",
                  .help = u"print the branch that decided whether a line ran, with its operands; by default "
                          u"the branch at which the ranks parted; waits",
                  .example = u"why solver.c:80",
                  .arguments = {arg::anyWords(arg::Location), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = whyVerb});
}

} // namespace stopline::app

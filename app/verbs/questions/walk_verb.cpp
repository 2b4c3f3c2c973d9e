#include "app/dispatch/argument_errors.h"
#include "app/verbs/json_values.h"
#include "app/verbs/questions/question.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/inspect/visit_values.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// Returns the line's data.
QJsonObject printWalkedLine(Context& c, Question& question, RankId rank, const seek::WalkedLine& line) {
    QStringList facts;
    QJsonArray assignments;
    for (const seek::Assignments& one : line.assignments) {
        QStringList values;
        std::ranges::transform(one.values, std::back_inserter(values), visitValueText);
        const QString target = QString::fromStdString(one.target);
        assignments << QJsonObject{{u"expression"_s, target},
                                   {u"count"_s, qint64(one.count)},
                                   {u"values"_s, QJsonArray::fromStringList(values)}};
        if (one.count > one.values.size()) {
            values.insert(values.size() - 1, u"..."_s);
        }
        facts << u"%1 = %2"_s.arg(target, c.tidy(values.join(u", ")));
    }
    QStringList callees;
    std::ranges::transform(line.callees, std::back_inserter(callees), QString::fromStdString);
    if (!callees.isEmpty()) {
        facts << u"calls "_s + callees.join(u", ");
    }
    const qint64 row = question.addRow(rank, line.first, facts.join(u"; "));
    QString text = u"%1 %2 %3  "_s.arg(row, 7).arg(line.count, 9).arg(line.first.line, 5) +
                   question.sourceOf(line.first);
    if (!facts.isEmpty()) {
        text += u"  => "_s + facts.join(u"; ");
    }
    c.print(text);
    return {{u"visit"_s, row},
            {u"location"_s, toJson(locationOfSpot(line.first))},
            {u"count"_s, qint64(line.count)},
            {u"assigned"_s, assignments},
            {u"callees"_s, QJsonArray::fromStringList(callees)}};
}

void printWalkedCall(Context& c, Question& question, RankId rank, const seek::WalkedCall& call,
                     std::size_t mostLines) {
    const QString function = QString::fromStdString(call.function);
    const QString number =
        call.number != 0 ? u", call %1 of %2"_s.arg(call.number).arg(call.calls) : QString();
    c.print(rank, u"%1(%2)%3"_s.arg(function, question.textOf(call.arguments), number));
    c.print(u"  visit     count  line"_s);
    QJsonArray lines;
    const bool hasSeveralFiles =
        !call.lines.empty() && call.lines.front().first.file != call.lines.back().first.file;
    std::string file;
    for (const seek::WalkedLine& line : std::span(call.lines).first(std::min(call.lines.size(), mostLines))) {
        if (hasSeveralFiles && std::exchange(file, line.first.file) != line.first.file) {
            c.print(u"  in %1:"_s.arg(QString::fromStdString(file).section(u'/', -1)));
        }
        lines << printWalkedLine(c, question, rank, line);
    }
    if (call.lines.size() > mostLines) {
        c.print(u"  and %1 more lines; add `all` to list them"_s.arg(call.lines.size() - mostLines));
    }
    QJsonObject json{{u"rank"_s, toJson(rank)},
                     {u"function"_s, function},
                     {u"number"_s, qint64(call.number)},
                     {u"total"_s, qint64(call.calls)},
                     {u"arguments"_s, namedValuesJson(call.arguments)},
                     {u"lines"_s, lines},
                     {u"returned"_s, call.hasReturned},
                     {u"exact"_s, !call.isBlurred}};
    QString ending = call.hasReturned ? u"  returned"_s : u"  has not returned"_s;
    for (const seek::VisitValue& result : call.result) {
        ending += u' ' + c.tidy(visitValueText(result));
        json[u"result"] = visitValueText(result);
    }
    c.print(ending);
    c.reply.list(u"calls") << json;
    if (call.isBlurred) {
        question.note(
            u"the code is optimised, so lines and counts are approximate, and most inlined calls and some values are missing; a debug build gives them all"_s);
    }
}

Task<> walkVerb(Context& c) {
    constexpr std::size_t kMostLines = 200;
    static const QRegularExpression numbered(uR"(^(.*\S)\s+([1-9]\d{0,17})$)"_s);
    QuestionLine line = QuestionLine::parse(c.line.rest);
    if (line.subject == u"all") {
        line.subject.clear();
        line.listsAll = true;
    }
    const QRegularExpressionMatch match = numbered.match(line.subject);
    const QString function = match.hasMatch() ? match.captured(1) : line.subject;
    if (function.isEmpty() && line.hasSteps) {
        co_return missingArgument(c.line, u"FUNCTION");
    }
    const QString shown = rankText(c.session.ranks().shownRank());
    const RankRanges ranges = co_await rangesOf(c, line, shown);
    Question question(c, ranges);
    for (const auto& [rank, range] : ranges) {
        question.add(rank, seek::WalkRequest{range, function.toStdString(), match.captured(2).toULongLong()},
                     function.isEmpty() ? ScanApi::End::ShownPlace : ScanApi::End::Present);
    }
    const std::map<RankId, seek::WalkedCall> calls = co_await question.ask<seek::WalkedCall>();
    for (const auto& [rank, call] : calls) {
        printWalkedCall(c, question, rank, call, line.listsAll ? SIZE_MAX : kMostLines);
    }
    question.finish();
    co_return Unit{};
}

} // namespace

void addWalkVerb(Registry& registry) {
    registry.add({.usage = u"walk [FUNCTION [N] [steps A[-B]]] [all] [rank RANKS]",
                  .help = u"print the arguments, lines, assigned values and result of call N of a function, "
                          u"of its last call, or of the current call; waits",
                  .example = u"walk relax 3",
                  .arguments = {arg::anyWords(arg::Location), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = walkVerb});
}

} // namespace stopline::app

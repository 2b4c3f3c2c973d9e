// Breakpoints, watchpoints, logpoints and catchpoints.
#include "app/script/breakpoint_syntax.h"
#include "app/script/program_path.h"
#include "app/script/selected_frame.h"
#include "app/verbs/control/breakpoint_numbers.h"
#include "app/verbs/control/rank_waits.h"
#include "app/verbs/control/stop_actions.h"
#include "app/verbs/json_values.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QJsonObject breakpointJson(const UserBreakpoint& b) {
    QJsonObject object{
        {u"id"_s, b.id},           {u"verb"_s, breakpointCommand(b).section(u' ', 0, 0)},
        {u"target"_s, b.location}, {u"ranks"_s, toJson(b.onlyRank ? QVector<RankId>{*b.onlyRank} : b.ranks)},
        {u"enabled"_s, b.enabled}, {u"pending"_s, b.pending},
        {u"hits"_s, b.hits},       {u"location"_s, toJson(SourceLocation{b.file, b.line, {}, {}})}};
    for (const auto& [key, text] : {std::pair(u"condition"_s, b.condition),
                                    std::pair(u"message"_s, b.message), std::pair(u"refused"_s, b.refused)}) {
        if (!text.isEmpty()) {
            object.insert(key, text);
        }
    }
    for (const auto& [key, number] : {std::pair(u"ignore"_s, b.ignore > 0 ? b.ignore : -1),
                                      std::pair(u"peer"_s, b.peer), std::pair(u"tag"_s, b.tag)}) {
        if (number >= 0) {
            object.insert(key, number);
        }
    }
    return object;
}

QString breakpointListText(const UserBreakpoint& b) {
    QString text = u"%1 %2"_s.arg(b.id).arg(breakpointTitle(b));
    if (!b.condition.isEmpty()) {
        text += u" if "_s + b.condition;
    }
    if (b.onlyRank || !b.ranks.isEmpty()) {
        text += u" rank "_s + (b.onlyRank ? rankText(*b.onlyRank) : ranksText(b.ranks));
    }
    if (!b.enabled) {
        text += u" disabled"_s;
    }
    if (!b.refused.isEmpty()) {
        return text + u" refused: "_s + b.refused;
    }
    if (const int written = b.location.section(u':', 1).section(u':', -1).toInt();
        !b.pending && written > 0 && b.line > 0 && b.line != written) {
        text += u" (moved to line %1)"_s.arg(b.line);
    }
    return text + (b.pending ? u" pending"_s : u" hits %1"_s.arg(b.hits));
}

Task<> breakVerb(Context& c) {
    static const QRegularExpression kNoLocation(u"^($|if |(rank|ignore) (?!if |rank |ignore ))"_s);
    QString text = c.line.rest;
    if (text.contains(kNoLocation) && c.line.name.endsWith(u"break")) {
        const SourceLocation here = selectedLocation(c.session);
        if (!here.known()) {
            co_return failure(u"needs a location, because the shown rank is not stopped at a line"_s);
        }
        text.prepend(QString::number(here.line) + u' ');
    }
    BreakpointSpec spec = co_await parseBreakpoint(c.line.name, text, c.session.groups());
    if (spec.location.toInt() > 0 && spec.kind != BreakpointKind::Watch &&
        !selectedLocation(c.session).known()) {
        if (const QString program = programPath(c.session.job().launch()); program.endsWith(u".py")) {
            spec.location.prepend(program.section(u'/', -1) + u':');
        }
    }
    const LastMessage refusal(c);
    const int id = addBreakpointHere(c.session, spec);
    if (id == 0) {
        co_return failure(refusal.text());
    }
    co_await c.until([&] { return c.session.breakpoints().settled(id); });
    for (const UserBreakpoint& breakpoint : c.session.breakpoints().list()) {
        if (breakpoint.id == id && !breakpoint.refused.isEmpty()) {
            c.session.breakpoints().remove(id); // it would hold the next run
            co_return failure(breakpoint.refused);
        }
        if (breakpoint.id == id) {
            c.reply.set(u"breakpoint", breakpointJson(breakpoint));
        }
    }
    c.print(u"%1point %2"_s.arg(spec.kind == BreakpointKind::Line ? u"break"_s : c.line.name).arg(id));
    co_return Unit{};
}

QJsonObject printLogged(Context& c, RankId rank, const mi::LoggedMessage& message) {
    c.print(rank, c.tidy(message.text));
    QJsonObject object{{u"rank"_s, toJson(rank)}, {u"text"_s, message.text}};
    QJsonObject reasons;
    for (const auto& [expression, doubt] : message.doubts) {
        c.print(rank, u"    %1: %2"_s.arg(expression, doubt));
        reasons[expression] = doubt;
        object[u"doubts"] = reasons;
    }
    return object;
}

Task<> logsVerb(Context& c) {
    const QVector<RankId> ranks = co_await readRanks(c.session, c.line.rest);
    QJsonArray& list = c.reply.list(u"messages");
    for (const RankId rank : ranks) {
        for (const auto& [from, message] : c.session.breakpoints().log()) {
            if (from == rank) {
                list << printLogged(c, rank, message);
            }
        }
    }
    co_return Unit{};
}

Task<> deleteVerb(Context& c) {
    const QVector<UserBreakpoint> named = co_await readBreakpoints(c.session, c.line.words);
    for (const UserBreakpoint& breakpoint : named) {
        c.session.breakpoints().remove(breakpoint.id);
    }
    if (c.line.words.isEmpty()) {
        c.print(u"breakpoints deleted: %1"_s.arg(named.size()));
    }
    co_return Unit{};
}

Task<> enableVerb(Context& c) {
    const QVector<UserBreakpoint> named = co_await readBreakpoints(c.session, c.line.words);
    for (const UserBreakpoint& breakpoint : named) {
        c.session.breakpoints().setEnabled(breakpoint.id, true);
        co_await c.until([&] { return c.session.breakpoints().settled(breakpoint.id); });
    }
    co_return Unit{};
}

Task<> disableVerb(Context& c) {
    const QVector<UserBreakpoint> named = co_await readBreakpoints(c.session, c.line.words);
    for (const UserBreakpoint& breakpoint : named) {
        c.session.breakpoints().setEnabled(breakpoint.id, false);
    }
    co_return Unit{};
}

Task<> conditionVerb(Context& c) {
    const UserBreakpoint before = co_await readBreakpoint(c.session, c.line.words.first());
    const auto settled = [&] { return c.session.breakpoints().settled(before.id); };
    const QString condition = c.line.rest.section(u' ', 1).trimmed();
    const LastMessage refusal(c);
    c.session.breakpoints().setCondition(before.id, condition);
    co_await c.until(settled);
    const UserBreakpoint after = co_await readBreakpoint(c.session, c.line.words.first());
    if (after.condition != condition) {
        co_return failure(refusal.text());
    }
    if (!after.refused.isEmpty()) {
        c.session.breakpoints().setCondition(before.id, before.condition);
        co_await c.until(settled);
        co_return failure(after.refused + u" The breakpoint is unchanged."_s);
    }
    c.reply.set(u"breakpoint", breakpointJson(after));
    co_return Unit{};
}

Task<> ignoreVerb(Context& c) {
    const UserBreakpoint breakpoint = co_await readBreakpoint(c.session, c.line.words.first());
    const int count = c.line.words.at(1).toInt();
    if (count < 0) {
        co_return failure(u"needs a number of hits of 0 or more"_s);
    }
    c.session.breakpoints().setIgnore(breakpoint.id, count);
    co_await c.until([&] { return c.session.breakpoints().settled(breakpoint.id); });
    co_return Unit{};
}

Task<> breakpointsVerb(Context& c) {
    QJsonArray& list = c.reply.list(u"breakpoints");
    for (const UserBreakpoint& breakpoint : c.session.breakpoints().list()) {
        c.print(breakpointListText(breakpoint));
        QJsonObject object = breakpointJson(breakpoint);
        const auto& commands = c.dispatcher.state<StopActions>().commands;
        if (const auto own = commands.find(breakpoint.id); own != commands.end()) {
            QJsonArray lines;
            for (const ScriptLine& line : own->second) {
                c.print(u"    "_s + line.text);
                lines << line.text;
            }
            object.insert(u"commands", lines);
        }
        list << object;
    }
    co_return Unit{};
}

std::vector<Argument> withBreakpointClauses(std::vector<Argument> arguments) {
    arguments.insert(arguments.end(), {arg::clause(u"rank", arg::Ranks), arg::clause(u"ignore", arg::Integer),
                                       arg::clause(u"if", arg::Expression)});
    return arguments;
}

} // namespace

void addBreakpointVerbs(Registry& registry) {
    registry.add(
        {.usage = u"break [LOCATION] [rank RANKS] [ignore N] [if CONDITION]",
         .help = u"set a breakpoint, by default at the current line; each rank skips its first N hits",
         .example = u"break solver.c:80 rank 0 if step > 100",
         .aliases = {{u"b"}},
         .arguments = withBreakpointClauses({arg::anyWords(arg::Location)}),
         .waits = true,
         .handler = breakVerb});
    registry.add({.usage = u"tbreak [LOCATION] …",
                  .help = u"as `break`, but stop each rank only once",
                  .example = u"tbreak solve",
                  .arguments = withBreakpointClauses({arg::anyWords(arg::Location)}),
                  .waits = true,
                  .handler = breakVerb});
    registry.add(
        {.usage = u"watch [-l] EXPRESSION [rank RANKS] [ignore N] [if CONDITION]",
         .help = u"stop when the memory of the expression changes; -l: also after its function has returned",
         .example = u"watch u[3] rank 1",
         .arguments = withBreakpointClauses({arg::words(arg::Expression)}),
         .waits = true,
         .handler = breakVerb});
    registry.add(
        {.usage = u"log LOCATION \"MESSAGE\" [rank RANKS] [ignore N] [if CONDITION]",
         .help = u"log a message without stopping; {EXPRESSION} in it stands for its value",
         .example = u"log solver.c:80 \"step {step}: {residual}\"",
         .arguments = withBreakpointClauses({arg::required(arg::Location), arg::words(arg::Expression)}),
         .waits = true,
         .handler = breakVerb});
    registry.add({.usage = u"logs [RANKS]",
                  .help = u"print the messages of logpoints",
                  .example = u"logs 0",
                  .arguments = {arg::optional(arg::Ranks)},
                  .handler = logsVerb});
    registry.add(
        {.usage = u"catch throw|raise [CLASS]|send|recv|message|MPI_FUNCTION [peer N] [tag N] [rank RANKS] "
                  u"[ignore N] [if CONDITION]",
         .help = u"stop at a C++ throw or a Python exception, or before an MPI call",
         .example = u"catch MPI_Send peer 3 tag 7",
         .arguments =
             withBreakpointClauses({arg::words(arg::Word, u"throw|raise|send|recv|message"),
                                    arg::clause(u"peer", arg::Integer), arg::clause(u"tag", arg::Integer)}),
         .waits = true,
         .handler = breakVerb});
    registry.add({.usage = u"delete [ID…|all]",
                  .help = u"remove breakpoints, by default all; an ID can be a range such as 2-4",
                  .example = u"delete 1 3-5",
                  .aliases = {{u"d"}},
                  .arguments = {{.choices = u"all", .optional = true, .repeats = true}},
                  .spelling = Spelling::Keywords,
                  .handler = deleteVerb});
    registry.add({.usage = u"enable [ID…]",
                  .help = u"enable breakpoints, by default all",
                  .example = u"enable 2",
                  .arguments = {arg::anyWords(arg::Word)},
                  .waits = true,
                  .handler = enableVerb});
    registry.add({.usage = u"disable [ID…]",
                  .help = u"disable breakpoints, by default all",
                  .example = u"disable 2 3",
                  .arguments = {arg::anyWords(arg::Word)},
                  .handler = disableVerb});
    registry.add({.usage = u"condition ID [CONDITION]",
                  .help = u"replace or remove the condition of a breakpoint",
                  .example = u"condition 1 step > 100",
                  .arguments = {arg::required(arg::Word), arg::anyWords(arg::Expression)},
                  .waits = true,
                  .handler = conditionVerb});
    registry.add({.usage = u"ignore ID N",
                  .help = u"let each rank skip its next N hits of a breakpoint",
                  .example = u"ignore 1 99",
                  .arguments = {arg::required(arg::Word), arg::required(arg::Integer)},
                  .waits = true,
                  .handler = ignoreVerb});
    registry.add({.usage = u"breakpoints",
                  .help = u"list the breakpoints",
                  .example = u"breakpoints",
                  .handler = breakpointsVerb});
}

} // namespace stopline::app

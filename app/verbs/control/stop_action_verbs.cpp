// Expressions to display and commands to perform when ranks stop.
#include "app/script/selected_frame.h"
#include "app/verbs/control/breakpoint_numbers.h"
#include "app/verbs/control/stop_actions.h"
#include "app/verbs/json_values.h"
#include "app/verbs/state/race_check.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/verbs.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

QString whyNoStopActions(const Context& c) {
    return c.options().actsAtStops ? QString() : u"works only at the prompt and in scripts"_s;
}

Task<QVector<AnswerGroup>> evaluateDisplay(Context& c, const QString& display) {
    QVector<RankId> ranks = focusRanks(c.session);
    ranks.removeIf([&c](RankId rank) { return !c.session.inspector().readable(rank); });
    const QString format = display.startsWith(u'/') ? display.section(u' ', 0, 0) : QString();
    const QString command = (format.contains(u'i') || format.contains(u's') ? u"x"_s : u"print"_s) + display;
    if (format.isEmpty()) {
        return c.ask(evaluateAcross(c.session.inspector(), ranks, {}, display));
    }
    return c.ask(consoleAcross(c.session.inspector(), ranks, command));
}

void printDisplay(Context& c, int number, const QString& display, QVector<AnswerGroup> groups) {
    groups.removeIf(
        [](const AnswerGroup& group) { return group.failed && group.text.contains(u"No symbol"); });
    c.reply.list(u"displays") << QJsonObject{
        {u"number"_s, number}, {u"expression"_s, display}, {u"answers"_s, toJson(groups)}};
    for (AnswerGroup& group : groups) {
        const QString value = group.failed ? u"<%1>"_s.arg(group.text) : group.text;
        group.text = u"%1: %2 = %3"_s.arg(QString::number(number), display, c.tidy(value));
    }
    c.reply.text << answerLines(groups);
}

Task<> displayVerb(Context& c) {
    auto& actions = c.dispatcher.state<StopActions>();
    if (c.line.rest.isEmpty()) {
        const std::map<int, QString> displays = actions.displays;
        for (const auto& entry : displays) {
            const QVector<AnswerGroup> groups = co_await evaluateDisplay(c, entry.second);
            printDisplay(c, entry.first, entry.second, groups);
        }
        co_return Unit{};
    }
    if (selectedLanguage(c.session).assigns(c.line.rest)) {
        co_return failure(u"this would change the program at every stop; use `set var` to assign"_s);
    }
    const QVector<AnswerGroup> groups = co_await evaluateDisplay(c, c.line.rest);
    if (!groups.isEmpty() && std::ranges::all_of(groups, &AnswerGroup::failed)) {
        co_return failure(answerLines(groups).join(u'\n'));
    }
    actions.displays[++actions.lastDisplay] = c.line.rest;
    printDisplay(c, actions.lastDisplay, c.line.rest, groups);
    if (groups.isEmpty()) {
        c.print(u"display %1"_s.arg(actions.lastDisplay));
    }
    co_return Unit{};
}

Task<> displaysVerb(Context& c) {
    QJsonArray& list = c.reply.list(u"displays");
    for (const auto& [number, display] : c.dispatcher.state<StopActions>().displays) {
        c.print(u"%1: %2"_s.arg(number).arg(display));
        list << QJsonObject{{u"number"_s, number}, {u"expression"_s, display}};
    }
    co_return Unit{};
}

Task<> undisplayVerb(Context& c) {
    std::map<int, QString>& displays = c.dispatcher.state<StopActions>().displays;
    const auto isNamed = [&c](const auto& entry) { return entry.second == c.line.rest; };
    if (c.line.rest.toInt() == 0 && std::erase_if(displays, isNamed) > 0) {
        co_return Unit{};
    }
    for (const QString& word : c.line.words) {
        if (!displays.contains(word.toInt())) {
            co_return failure(u"there is no display %1; `displays` lists them"_s.arg(word));
        }
    }
    std::erase_if(displays, [&c](const auto& entry) {
        return c.line.words.isEmpty() || c.line.words.contains(QString::number(entry.first));
    });
    co_return Unit{};
}

/// A verb that waits for a stop would wait for these commands, and the focus is only lent to them.
Status checkCommands(const QVector<ScriptLine>& lines) {
    static const QStringList kAllowed = u"array break call clear condition console continue delete disable "
                                        u"disassemble display down echo enable "
                                        "frame ignore list locals log parts print printf set shell silent "
                                        "stack tbreak thread threads undisplay "
                                        "up watch whatis where"_s.split(u' ');
    for (const ScriptLine& line : lines) {
        if (!kAllowed.contains(line.name)) {
            return failure(u"`%1` cannot run at a breakpoint; these verbs can: %2"_s.arg(
                line.text, kAllowed.join(u", "_s)));
        }
        if (line.name == u"continue" && &line != &lines.last()) {
            return failure(u"`continue` must be the last line before `end`"_s);
        }
    }
    return Unit{};
}

Task<> commandsVerb(Context& c) {
    if (!c.line.block) {
        co_return failure(u"needs the following lines, so it cannot be part of another verb"_s);
    }
    QVector<UserBreakpoint> named = co_await readBreakpoints(c.session, c.line.words);
    if (named.isEmpty()) {
        co_return failure(u"there is no breakpoint; set one with `break`"_s);
    }
    co_await checkCommands(*c.line.block);
    named.remove(0, c.line.words.isEmpty() ? named.size() - 1 : 0);
    for (const UserBreakpoint& breakpoint : std::as_const(named)) {
        c.dispatcher.state<StopActions>().commands[breakpoint.id] = *c.line.block;
    }
    co_return Unit{};
}

Task<> silentVerb(Context& /*c*/) {
    co_return failure(u"belongs between `commands` and `end`"_s);
}

} // namespace

void addStopActionVerbs(Registry& registry) {
    registry.add({.usage = u"display [[/FORMAT] EXPRESSION]",
                  .help = u"print an expression on the focused ranks now and at each stop; alone, print all",
                  .example = u"display residual",
                  .arguments = {arg::anyWords(arg::Expression)},
                  .waits = true,
                  .prepare = checkForRaces,
                  .whyNot = whyNoStopActions,
                  .handler = displayVerb});
    registry.add({.usage = u"displays",
                  .help = u"list the displayed expressions",
                  .example = u"displays",
                  .handler = displaysVerb});
    registry.add({.usage = u"undisplay [N…|EXPRESSION]",
                  .help = u"stop displaying these expressions, or all",
                  .example = u"undisplay 2",
                  .arguments = {arg::anyWords(arg::Expression)},
                  .handler = undisplayVerb});
    registry.add({.usage = u"commands [ID…]",
                  .help = u"perform the lines up to `end` on each rank that hits the breakpoint, by default "
                          u"the newest",
                  .example = u"commands 1\nprint step\ncontinue\nend",
                  .arguments = {arg::anyWords(arg::Word)},
                  .takesBlock = true,
                  .whyNot = whyNoStopActions,
                  .handler = commandsVerb});
    registry.add({.usage = u"silent",
                  .help = u"in `commands` that end with `continue`: the prompt does not announce the stop",
                  .example = u"commands 1\nsilent\nprint step\ncontinue\nend",
                  .handler = silentVerb});
}

} // namespace stopline::app

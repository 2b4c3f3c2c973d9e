// Changing the program. The session logs each change, and repeats it in a re-execution.
#include "app/script/selected_frame.h"
#include "app/verbs/json_values.h"
#include "app/verbs/state/rank_questions.h"
#include "app/verbs/verbs.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// A change that only some ranks have taken is a failure too.
Status checkEveryRank(Context& c, QVector<AnswerGroup> groups) {
    c.reply.set(u"answers", toJson(groups));
    const qsizetype changed = groups.removeIf([](const AnswerGroup& group) { return !group.failed; });
    const QString others = changed > 0 ? u"\nThe other ranks have made the change."_s : QString();
    return groups.isEmpty() ? Status(Unit{}) : failure(answerLines(groups).join(u'\n') + others);
}

Task<> assignOnRanks(Context& c, QString expression) {
    const QVector<RankId> ranks = co_await readJobRanks(c.session, takeRankSuffix(expression));
    if (!expression.contains(u'=') && !selectedLanguage(c.session).assigns(expression)) {
        co_return failure(u"needs an assignment, as in `set var n = 3`"_s);
    }
    const auto groups = co_await c.ask(assignAcross(c.session.inspector(), ranks, expression));
    co_return checkEveryRank(c, groups);
}

Task<> setVerb(Context& c) {
    static const QRegularExpression kVariable(uR"(^var(iable)?(\s+|$))"_s);
    static const QRegularExpression kSetting(uR"(^[a-z-]+(\s+[\w"/]|\s+-+[a-z]|$))"_s);
    static const QStringList kWithoutEffect{u"width"_s, u"height"_s, u"pagination"_s, u"confirm"_s};
    const QString name = c.line.words.first();
    if (c.line.rest.contains(kVariable) || !c.line.rest.contains(kSetting)) {
        co_await assignOnRanks(c, QString(c.line.rest).remove(kVariable));
    } else if (kWithoutEffect.contains(name)) {
        c.print(u"`set %1` has no effect: Stopline does not wrap, page or confirm gdb's output"_s.arg(name));
    } else if (name == u"print" || name == u"disassembly-flavor") {
        co_await printConsole(c, u"set "_s + c.line.rest, QString());
    } else if (name == u"args" || name == u"env" || name == u"environment" || name == u"cwd") {
        co_return failure(
            u"the job is launched as Stopline's command line says; quit, and change it there"_s);
    } else {
        co_return failure(
            u"Stopline depends on gdb's other settings. `console set %1` changes one anyway, and "
            "`set var` assigns a variable"_s.arg(c.line.rest));
    }
    co_return Unit{};
}

Task<> callVerb(Context& c) {
    QString expression = c.line.rest;
    const QVector<RankId> ranks = co_await readJobRanks(c.session, takeRankSuffix(expression));
    for (const RankId rank : ranks) {
        if (currentFrame(c.session.inspector(), c.session.ranks().rank(rank)).interpreted()) {
            co_return failure(
                u"rank %1 is in Python: `print` calls a function in a copy of the rank, and `set var` assigns"_s
                    .arg(rankText(rank)));
        }
    }
    const QString command = u"call "_s + expression;
    const auto groups = co_await c.ask(consoleAcross(c.session.inspector(), ranks, command));
    QVector<AnswerGroup> results = groups;
    results.removeIf([](const AnswerGroup& group) { return group.failed; });
    for (const QString& line : answerLines(results)) {
        c.print(c.tidy(line));
    }
    co_return checkEveryRank(c, groups);
}

} // namespace

void addEditVerbs(Registry& registry) {
    registry.add({.usage = u"set [var] VARIABLE = VALUE [rank RANKS]\n  set print SETTING",
                  .help = u"assign on the focused ranks, also in each re-execution; or change how gdb prints",
                  .example = u"set var dt = 0.001 rank 2",
                  .arguments = {arg::words(arg::Expression, u"var"), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = setVerb});
    registry.add({.usage = u"call FUNCTION(ARGUMENTS) [rank RANKS]",
                  .help = u"call a function on the focused ranks, also in each re-execution",
                  .example = u"call reset_grid(&grid)",
                  .arguments = {arg::words(arg::Expression), arg::clause(u"rank", arg::Ranks)},
                  .waits = true,
                  .handler = callVerb});
}

} // namespace stopline::app

#include "app/verbs/state/rank_questions.h"

#include "app/verbs/json_values.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

Task<QVector<ThreadStack>> askStacks(Context& c, QString ranks, Threads threads) {
    const QVector<RankId> chosen = co_await readJobRanks(c.session, ranks);
    const auto stacks = co_await c.ask<QVector<ThreadStack>>(
        [&](const auto& done) { c.session.threads().collectStacks(chosen, threads, done); });
    co_return stacks;
}

Status listAnswers(Context& c, const QVector<AnswerGroup>& groups) {
    c.reply.set(u"answers", toJson(groups));
    return std::ranges::all_of(groups, &AnswerGroup::failed) ? failure(answerLines(groups).join(u'\n'))
                                                             : Status(Unit{});
}

Task<> printConsole(Context& c, QString command, QString ranks) {
    const QVector<RankId> chosen = co_await readJobRanks(c.session, ranks);
    const auto groups = co_await c.ask<QVector<AnswerGroup>>(
        [&](const auto& done) { consoleAcross(c.session.inspector(), chosen, command, done); });
    co_await listAnswers(c, groups);
    for (const QString& line : answerLines(groups)) {
        c.print(c.tidy(line));
    }
    co_return Unit{};
}

} // namespace stopline::app

#include "app/verbs/state/rank_questions.h"

#include "app/script/variable_node.h"
#include "app/verbs/json_values.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

Task<QVector<ThreadStack>> askStacks(Context& c, QString ranks, Threads threads) {
    const QVector<RankId> chosen = co_await readJobRanks(c.session, ranks);
    const auto stacks = co_await c.ask(c.session.threads().collectStacks(chosen, threads));
    co_return stacks;
}

Status listAnswers(Context& c, const QVector<AnswerGroup>& groups) {
    c.reply.set(u"answers", toJson(groups));
    return std::ranges::all_of(groups, &AnswerGroup::failed) ? failure(answerLines(groups).join(u'\n'))
                                                             : Status(Unit{});
}

QJsonObject printNamedValue(Context& c, RankId rank, const QString& name, const EvaluatedValue& value,
                            QJsonObject object, const QString& suffix) {
    c.print(rank, name + u" = "_s + c.tidy(value.text) + suffix);
    object[u"value"] = value.text;
    if (!value.doubt.isEmpty()) {
        c.print(rank, u"    "_s + value.doubt);
        object[u"doubt"] = value.doubt;
    }
    return object;
}

QJsonObject printPart(Context& c, RankId rank, const QString& name, const mi::ValueTree& part) {
    const QString type = shortType(part.type);
    const EvaluatedValue value{.text = part.value, .doubt = part.doubt};
    return printNamedValue(c, rank, name, value, {{u"name"_s, name}, {u"type"_s, type}}, u"  "_s + type);
}

Task<> printConsole(Context& c, QString command, QString ranks) {
    const QVector<RankId> chosen = co_await readJobRanks(c.session, ranks);
    const auto groups = co_await c.ask(consoleAcross(c.session.inspector(), chosen, command));
    co_await listAnswers(c, groups);
    for (const QString& line : answerLines(groups)) {
        c.print(c.tidy(line));
    }
    co_return Unit{};
}

} // namespace stopline::app

#include "replay/debugger/session/inspect/rank_queries.h"

#include "replay/model/describe/words.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Task<QVector<AnswerGroup>> gatherAnswers(QVector<RankId> ranks,
                                         std::function<Task<EvaluatedValue>(RankId)> ask) {
    std::vector<Task<EvaluatedValue>> requests;
    std::ranges::transform(ranks, std::back_inserter(requests), ask);
    const std::vector<Result<EvaluatedValue>> results = co_await allOf(requests);
    QVector<RankAnswer> answers;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        const Result<EvaluatedValue>& result = results[std::size_t(i)];
        if (result) {
            answers.append({.rank = ranks[i], .text = result.value().text, .doubt = result.value().doubt});
        } else {
            answers.append({.rank = ranks[i], .text = result.error().text, .failed = true});
        }
    }
    co_return groupAnswers(answers);
}

Task<EvaluatedValue> consoleOutput(InspectorApi& inspector, RankId rank, QString command) {
    static const QRegularExpression historyNumber(u"^\\$\\d+ = "_s); // differs between ranks
    EvaluatedValue output = co_await inspector.console(rank, command);
    output.text.remove(historyNumber);
    co_return output;
}

QString whyNotInConsole(const QString& command) {
    static const QRegularExpression control(
        u"^(r|run?|starti?|c|cont\\w*|fg|[ns]i?|nexti?|stepi?|fin|fini\\w*|u|unt\\w*|adv\\w*|j|jump|signal|ret\\w*|k|kill?|det\\w*|att\\w*|target|file|core\\S*|q|quit|exit|d|del\\w*|dis|disab\\w*)(\\s|$)"_s);
    static const QRegularExpression block(
        u"^(define|document|comm\\w*|if|while)\\b|^(py|python|pi|python-interactive|guile|shell|!|edit)$"_s);
    if (command.contains(control)) {
        return u"Stopline controls the ranks and their breakpoints. Use its own command for `%1`."_s.arg(
            command);
    }
    return command.contains(block) || command.contains(u'\n')
               ? u"The console takes one line. Put longer commands in a file and use `source FILE`."_s
               : QString();
}

} // namespace

QVector<RankId> everyRank(const RankApi& job) {
    QVector<RankId> ranks;
    for (int rank = 0; rank < job.rankCount(); ++rank) {
        ranks << RankId(rank);
    }
    return ranks;
}

Task<QVector<AnswerGroup>> evaluateAcross(InspectorApi& inspector, const QVector<RankId>& ranks,
                                          const QString& function, const QString& expression) {
    return gatherAnswers(ranks,
                         [=, &inspector](RankId rank) { return inspector.peek(rank, function, expression); });
}

Task<QVector<AnswerGroup>> assignAcross(InspectorApi& inspector, const QVector<RankId>& ranks,
                                        const QString& expression) {
    return gatherAnswers(ranks,
                         [=, &inspector](RankId rank) { return inspector.assign(rank, {}, expression); });
}

Task<QVector<AnswerGroup>> consoleAcross(InspectorApi& inspector, QVector<RankId> ranks, QString command) {
    co_await failureIfAny(whyNotInConsole(command.trimmed()));
    co_return co_await gatherAnswers(ranks,
                                     [&](RankId rank) { return consoleOutput(inspector, rank, command); });
}

QVector<RankId> communicatorRanks(const Timeline& timeline, RankId rank, CommIndex comm) {
    QVector<RankId> ranks;
    for (const std::int32_t member : timeline.comm(rank, comm).members) {
        if (member >= 0) {
            ranks << RankId(member);
        }
    }
    return ranks;
}

} // namespace stopline::replay

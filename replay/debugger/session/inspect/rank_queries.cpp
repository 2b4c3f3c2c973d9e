#include "replay/debugger/session/inspect/rank_queries.h"

#include "replay/debugger/job/countdown.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using AskRank = std::function<void(RankId, const ResultHandler<QString>&)>;

void gatherAnswers(const QVector<RankId>& ranks, const AskRank& ask,
                   const ResultHandler<QVector<AnswerGroup>>& handler) {
    const auto answers = std::make_shared<QVector<RankAnswer>>(ranks.size());
    const Countdown answered([answers, handler] { handler(groupAnswers(*answers)); });
    for (qsizetype index = 0; index < ranks.size(); ++index) {
        answered.begin();
        ask(ranks[index], [answers, index, rank = ranks[index], answered](const Result<QString>& answer) {
            (*answers)[index] = {rank, answer ? answer.value() : answer.error().text, !answer};
            answered();
        });
    }
    answered();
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

void findFrame(InspectorApi& inspector, RankId rank, const QString& function,
               const std::function<void(FrameId)>& handler) {
    if (function.isEmpty()) {
        handler({});
        return;
    }
    inspector.stack(rank, [function, handler, selected = inspector.selectedFrame(rank)](
                              const Result<QVector<mi::Frame>>& frames) {
        FrameId found;
        for (const mi::Frame& frame : frames ? frames.value() : QVector<mi::Frame>()) {
            if (frame.function == function &&
                (found.level < 0 || (selected && FrameId(frame) == *selected))) {
                found = frame;
            }
        }
        handler(found);
    });
}

void evaluateAcross(InspectorApi& inspector, const QVector<RankId>& ranks, const QString& function,
                    const QString& expression, const ResultHandler<QVector<AnswerGroup>>& handler) {
    gatherAnswers(
        ranks,
        [&](RankId rank, const ResultHandler<QString>& answer) {
            const auto askGdb = [&inspector, rank, function, expression](const ResultHandler<QString>& done) {
                findFrame(inspector, rank, function, [&inspector, rank, expression, done](FrameId frame) {
                    inspector.evaluate(rank, frame, expression, done);
                });
            };
            inspector.peek(rank, function, expression, answer, askGdb);
        },
        handler);
}

void assignAcross(InspectorApi& inspector, const QVector<RankId>& ranks, const QString& expression,
                  const ResultHandler<QVector<AnswerGroup>>& handler) {
    gatherAnswers(
        ranks,
        [&](RankId rank, const ResultHandler<QString>& answer) {
            inspector.assign(rank, {}, expression, answer);
        },
        handler);
}

void consoleAcross(InspectorApi& inspector, const QVector<RankId>& ranks, const QString& command,
                   const ResultHandler<QVector<AnswerGroup>>& handler) {
    if (const QString why = whyNotInConsole(command.trimmed()); !why.isEmpty()) {
        handler(Error{ErrorCode::Unavailable, why});
        return;
    }
    gatherAnswers(
        ranks,
        [&](RankId rank, const ResultHandler<QString>& answer) {
            inspector.console(rank, command, [answer](Result<QString> output) {
                static const QRegularExpression historyNumber(u"^\\$\\d+ = "_s); // differs between ranks
                if (output) {
                    output.value().remove(historyNumber);
                }
                answer(output);
            });
        },
        handler);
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

#include "replay/inspect/rank_queries.h"

#include "replay/describe/words.h"
#include "replay/job/countdown.h"
#include "replay/job/user_frames.h"
#include "replay/session/python_frames.h"
#include "replay/session/session_parts.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr int kMergedDepth = 256;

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

QVector<RankId> everyRank(const SessionParts& parts) {
    QVector<RankId> ranks;
    for (int rank = 0; rank < parts.ranks.count(); ++rank) {
        ranks << RankId(rank);
    }
    return ranks;
}

void collectStacks(SessionParts& parts, const QVector<RankId>& ranks, Threads threads,
                   const ResultHandler<QVector<ThreadStack>>& handler) {
    const auto stacks = std::make_shared<QVector<ThreadStack>>();
    const Countdown read([stacks, handler] {
        std::sort(stacks->begin(), stacks->end(), [](const ThreadStack& a, const ThreadStack& b) {
            return std::pair(a.rank, a.thread) < std::pair(b.rank, b.thread);
        });
        handler(*stacks);
    });
    for (const RankId rank : ranks) {
        RankProcess* process = parts.ranks.current(rank);
        if (process == nullptr || !process->stopped()) {
            stacks->append({rank, 0, {}, stateText(parts.views.view(rank))});
            continue;
        }
        const auto unwind = [process, rank, stacks, read](int thread) {
            read.begin();
            readSourceStack(process, thread, kMergedDepth,
                            [rank, thread, stacks, read](const Result<QVector<mi::Frame>>& frames) {
                                stacks->append({rank, thread, frames ? frames.value() : QVector<mi::Frame>(),
                                                frames.error().text});
                                read();
                            });
        };
        if (threads == Threads::Selected) {
            unwind(process->thread());
            continue;
        }
        read.begin();
        process->gdb()->threads([rank, stacks, unwind, read](const Result<QVector<mi::Thread>>& listed) {
            if (listed) {
                for (const mi::Thread& thread : listed.value()) {
                    unwind(thread.id);
                }
            } else {
                stacks->append({rank, 0, {}, listed.error().text});
            }
            read();
        });
    }
    read();
}

void findFrame(SessionParts& parts, RankId rank, const QString& function,
               const std::function<void(int)>& handler) {
    if (function.isEmpty()) {
        handler(-1);
        return;
    }
    parts.inspector.stack(rank, [function, handler, selected = parts.inspector.selectedFrame(rank)](
                                    const Result<QVector<mi::Frame>>& frames) {
        int level = -1;
        for (const mi::Frame& frame : frames ? frames.value() : QVector<mi::Frame>()) {
            if (frame.function == function && (level < 0 || (selected && frame.level == selected->level))) {
                level = frame.level;
            }
        }
        handler(level);
    });
}

void evaluateAcross(SessionParts& parts, const QVector<RankId>& ranks, const QString& function,
                    const QString& expression, const ResultHandler<QVector<AnswerGroup>>& handler) {
    gatherAnswers(
        ranks,
        [&](RankId rank, const ResultHandler<QString>& answer) {
            findFrame(parts, rank, function, [&parts, rank, expression, answer](int level) {
                parts.inspector.evaluate(rank, level, expression, answer);
            });
        },
        handler);
}

void consoleAcross(SessionParts& parts, const QVector<RankId>& ranks, const QString& command,
                   const ResultHandler<QVector<AnswerGroup>>& handler) {
    if (const QString why = whyNotInConsole(command.trimmed()); !why.isEmpty()) {
        handler(Error{ErrorCode::Unavailable, why});
        return;
    }
    gatherAnswers(
        ranks,
        [&](RankId rank, const ResultHandler<QString>& answer) {
            parts.inspector.console(rank, command, [answer](Result<QString> output) {
                static const QRegularExpression historyNumber(u"^\\$\\d+ = "_s); // differs between ranks
                if (output) {
                    output.value().remove(historyNumber);
                }
                answer(output);
            });
        },
        handler);
}

void selectThread(SessionParts& parts, RankId rank, int thread, const ResultHandler<Unit>& handler) {
    // Undo returns to the place of the thread that stopped, so that place is noted first.
    parts.targets.refresh([&parts, rank, thread, handler] {
        RankProcess* process = parts.ranks.current(rank);
        if (process == nullptr || !process->stopped()) {
            handler(Error{ErrorCode::NotStopped, u"Rank %1 is not stopped."_s.arg(rankText(rank))});
            return;
        }
        readSourceStack(
            process, thread, kMergedDepth,
            [&parts, process, thread, handler](const Result<QVector<mi::Frame>>& frames) {
                if (!frames) {
                    handler(frames.error());
                    return;
                }
                const mi::Frame* user = innermostUserFrame(frames.value());
                const mi::Frame frame = user != nullptr ? *user : frames.value().value(0);
                parts.inspector.selectFrame(process->rank(), std::nullopt);
                process->setLocation({frame.fullName, frame.line, frame.function, {}}, frame.level);
                process->selectThread(thread);
                handler(Unit{});
            });
    });
}

QVector<RankId> communicatorRanks(const SessionParts& parts, RankId rank, CommIndex comm) {
    QVector<RankId> ranks;
    for (const std::int32_t member : parts.recording.timeline().comm(rank, comm).members) {
        if (member >= 0) {
            ranks << RankId(member);
        }
    }
    return ranks;
}

} // namespace stopline::replay

#pragma once

#include "app/dispatch/context.h"
#include "replay/model/describe/words.h"

#include <optional>
#include <vector>

namespace stopline::app {

[[nodiscard]] inline Error noAnswerFrom(RankId rank) {
    return timeout(QStringLiteral("no answer from the gdb of rank ") + rankText(rank));
}

/// Sends a request to several ranks at once, so that their gdbs start and work side by side. The handler of a
/// verb then takes the answers in the order of the ranks. Its destruction cancels the open requests.
template <typename T>
class RankAnswers {
  public:
    /// `ask` takes a rank and returns a Task<T>.
    template <typename Ask>
    RankAnswers(Context& c, const QVector<RankId>& ranks, const Ask& ask)
        : m_context(c), m_ranks(ranks), m_answers(std::size_t(ranks.size())) {
        for (qsizetype i = 0; i < ranks.size(); ++i) {
            c.start(m_requests, ask(ranks[i]), m_answers[std::size_t(i)]);
        }
    }

    /// Each wait has the command's limit anew. Reaching it ends the command.
    Task<Result<T>> next() {
        const qsizetype index = m_taken++;
        // The window reacts meanwhile if the job is large.
        if (constexpr qsizetype kRanksAtOnce = 128; index % kRanksAtOnce == kRanksAtOnce - 1) {
            co_await m_context.sleep(std::chrono::milliseconds(1));
        }
        std::optional<Result<T>>& answer = m_answers.at(std::size_t(index));
        const Error late = noAnswerFrom(m_ranks[index]);
        const Context::Condition hasAnswered = [&answer] { return answer.has_value(); };
        co_await m_context.until(hasAnswered, late);
        co_return Result<Result<T>>(std::move(*answer));
    }

  private:
    Context& m_context;
    QVector<RankId> m_ranks;
    std::vector<std::optional<Result<T>>> m_answers;
    qsizetype m_taken = 0;
    TaskGroup m_requests; ///< It comes last, because its tasks write to the answers.
};

[[nodiscard]] inline RankAnswers<QVector<mi::Frame>> askForStacks(Context& c, const QVector<RankId>& ranks) {
    return {c, ranks, [&c](RankId rank) { return c.session.inspector().stack(rank); }};
}

} // namespace stopline::app

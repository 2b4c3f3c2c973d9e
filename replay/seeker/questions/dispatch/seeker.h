#pragma once

#include "replay/protocol/search_requests.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/mechanisms/search/trust/racing_accesses.h"
#include "replay/seeker/mechanisms/search/trust/unset_messages.h"
#include "replay/seeker/questions/dispatch/answer_cache.h"
#include "replay/seeker/questions/dispatch/question_table.h"

namespace stopline::seek {

/// Answers the queries about one rank. It keeps line tables, snapshots and answers from one to the next. The
/// seeker's main loop owns it, and the Inquiry must outlive it.
class Seeker {
  public:
    explicit Seeker(Inquiry& inquiry) : m_inquiry(inquiry) {}

    /// `question` is the query's row in the table.
    Answer answer(const Question& question, const Query& query);
    [[nodiscard]] const HistorySearch& search() const { return m_search; }
    bool trimSnapshots(std::uint64_t bytes) { return m_replays.trimSnapshots(bytes); }

  private:
    void prepare(Preparation preparation, const Query& query);
    /// Completes Inquiry::trust when the probes have ended.
    void judge(const Query& query, std::chrono::nanoseconds searchTime);

    Inquiry& m_inquiry;
    Replays m_replays{m_inquiry};
    ProgramImage m_image;
    HistorySearch m_search{m_replays, m_image};
    AnswerCache m_answers;
    RacingAccesses m_races{m_inquiry, m_search};
    UnsetMessages m_unset{m_inquiry, m_replays};
};

} // namespace stopline::seek

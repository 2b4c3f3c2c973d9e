#pragma once

#include "replay/protocol/search_requests.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/mechanisms/search/trust/racing_accesses.h"
#include "replay/seeker/mechanisms/search/trust/unset_messages.h"
#include "replay/seeker/questions/dispatch/answer_cache.h"

namespace stopline::seek {

/// Answers the queries about one rank. It keeps line tables, snapshots and answers from one to the next.
class Seeker {
  public:
    using Extension = std::function<void(Inquiry&, const HistorySearch&, const Query&, Answer&)>;

    /// `extension` answers the requests of higher layers.
    Seeker(Inquiry& inquiry, Extension extension) : m_inquiry(inquiry), m_extension(std::move(extension)) {}

    Answer answer(const Query& query);
    [[nodiscard]] const HistorySearch& search() const { return m_search; }
    bool trimSnapshots(std::uint64_t bytes) { return m_replays.trimSnapshots(bytes); }

  private:
    void perform(const Query& query, Answer& result);
    /// Completes Inquiry::trust when the probes have ended.
    void judge(const Query& query, std::chrono::nanoseconds searchTime);
    void followValue(const OriginRequest& request, Answer& result);
    void takeCheckpoint(const Query& query, const CheckpointRequest& request);
    [[nodiscard]] Address translate(Address address, int from, int to);

    Inquiry& m_inquiry;
    Extension m_extension;
    Replays m_replays{m_inquiry};
    ProgramImage m_image;
    HistorySearch m_search{m_replays, m_image};
    AnswerCache m_answers;
    RacingAccesses m_races{m_inquiry, m_search};
    UnsetMessages m_unset{m_inquiry, m_replays};
};

} // namespace stopline::seek

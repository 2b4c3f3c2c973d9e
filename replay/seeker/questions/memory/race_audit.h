// A replay does not repeat the outcome of a data race, and no comparison can show that reliably. So an answer
// about a rank with threads gets a short search for races. See resources/docs/internals/trust.md.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

#include <chrono>
#include <map>

namespace stopline::memory {

/// Checks the replays behind each answer for data races. The seeker's main loop owns it, so its results and
/// its allowance of time last from query to query.
class RaceAudit {
  public:
    RaceAudit(seek::Inquiry& inquiry, const seek::HistorySearch& search)
        : m_inquiry(inquiry), m_search(search) {}

    /// Answers a query. A race in its replays becomes a doubt of the inquiry, and a part of a verdict.
    [[nodiscard]] seek::Answer audited(const std::function<seek::Answer()>& answerQuery);
    /// Its search was interrupted, so the next query repeats it.
    void forgetLastQuery() { m_progress = m_beforeQuery; }

  private:
    struct Searched {
        std::uint64_t lastEvent = 0; ///< the maximum if the time did not suffice
        std::optional<trust::Doubt> race = {};
        std::uint64_t unsearchedFrom = UINT64_MAX; ///< the event at which the time ran out
    };
    struct Progress {
        std::chrono::nanoseconds allowance = std::chrono::seconds(1);
        std::map<std::uint64_t, Searched> searched; ///< by first segment
    };

    /// Marks the inquiry if it finds none, and a part of the replays was not searched.
    [[nodiscard]] std::optional<trust::Doubt> findRace();
    /// Empty if the detector can run. Otherwise it completes "because".
    [[nodiscard]] std::string whyNoDetector() const;
    [[nodiscard]] bool canRace(const seek::Root& root) const;
    [[nodiscard]] Searched searchFrom(const seek::Root& root);
    void amendVerdict(seek::Answer& answer, const trust::Doubt& race);

    seek::Inquiry& m_inquiry;
    const seek::HistorySearch& m_search;
    Progress m_progress;
    Progress m_beforeQuery;
};

} // namespace stopline::memory

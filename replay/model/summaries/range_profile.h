#pragma once

#include "replay/model/summaries/call_filter.h"
#include "replay/model/summaries/deadline.h"

#include <map>

namespace stopline::replay {

/// Point-to-point messages from one rank to another.
struct Traffic {
    RankId sender;
    RankId receiver;
    std::uint64_t messages = 0;
    std::uint64_t bytes = 0;
    friend bool operator==(const Traffic&, const Traffic&) = default;
};

/// The calls of one MPI function from one place in the program, summed over ranks.
struct SiteTime {
    trace::FunctionId function{};
    std::string place{};
    std::uint64_t calls = 0;
    TimeNs total = 0;
    TimeNs longest = 0;
    CallRef longestCall{};

    void add(const SiteTime& other);
};

/// Computes the message matrix and the time per call site of a range. A message counts where its send begins.
/// An unfinished call lasts until the last event of any rank. A panel or a verb owns it, and the timeline
/// must outlive it.
class RangeProfile {
  public:
    RangeProfile(const Timeline& timeline, const RunRange& range, CallFilter filter);

    bool advance(Deadline deadline);
    [[nodiscard]] double progress() const { return m_total == 0 ? 1 : double(m_seen) / double(m_total); }

    /// Returns the pairs of ranks that have messages, sorted by sender and then by receiver.
    [[nodiscard]] const std::vector<Traffic>& traffic() const { return m_traffic; }
    /// Returns the sites, with the longest total first. Addresses for which `place` gives the same text are
    /// one site.
    [[nodiscard]] std::vector<SiteTime> sites(const std::function<std::string(CallRef)>& place) const;

  private:
    struct Rank {
        RunRange::Calls calls;
        std::uint32_t next = 0;
        std::map<RankId, Traffic> sent{}; ///< They are indexed by receiver.
    };
    void addCall(CallRef ref, bool atEdge);
    void addMessages(CallRef ref, const trace::EventDetails& begin);
    void collectTraffic();

    const Timeline* m_timeline;
    RunRange m_range;
    CallFilter m_filter;
    std::vector<Rank> m_ranks;
    TimeNs m_end = 0;
    std::uint64_t m_turn = 0;
    std::uint64_t m_seen = 0;
    std::uint64_t m_total = 0;
    std::vector<Traffic> m_traffic;
    std::map<std::pair<CodeAddress, trace::FunctionId>, SiteTime> m_sites;
};

} // namespace stopline::replay

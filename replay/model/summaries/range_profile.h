#pragma once

#include "replay/model/summaries/alignment.h"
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

/// How a rank has spent the time between MPI_Init and MPI_Finalize.
struct RankTime {
    RankId rank;
    TimeNs computing = 0; ///< This is the time between its calls, and between the tries of a poll.
    TimeNs waiting = 0;   ///< This is the time in the calls that pass the filter.
    friend bool operator==(const RankTime&, const RankTime&) = default;
};

/// Computes the message matrix and the time per call site and per rank of a range. A message counts where its
/// send begins. An unfinished call lasts until the last event of any rank. If the range is a step of one
/// rank, every other rank counts its own pass of that step, whenever it ran. A panel or a verb owns the
/// profile, and the timeline must outlive it.
class RangeProfile {
  public:
    RangeProfile(const Timeline& timeline, const RunRange& range, CallFilter filter);

    bool advance(Deadline deadline);
    [[nodiscard]] double progress() const {
        return m_total == 0 ? double(m_borders.empty()) : double(m_seen) / double(m_total);
    }

    /// Returns the pairs of ranks that have messages, sorted by sender and then by receiver.
    [[nodiscard]] const std::vector<Traffic>& traffic() const { return m_traffic; }
    /// Returns the sites, with the longest total first. Addresses for which `place` gives the same text are
    /// one site.
    [[nodiscard]] std::vector<SiteTime> sites(const std::function<std::string(CallRef)>& place) const;
    /// Returns an entry for each rank that passes the filter.
    [[nodiscard]] std::vector<RankTime> rankTimes() const;

  private:
    struct Rank {
        RunRange::Calls calls;
        std::uint32_t next = 0;
        std::map<RankId, Traffic> sent{}; ///< They are indexed by receiver.
        TimeNs computing = 0;
        TimeNs waiting = 0;
        std::optional<TimeNs> lastEnd{}; ///< This is the execution time at the end of the call before `next`.
    };
    [[nodiscard]] bool alignStep(Deadline deadline);
    void beginRanks();
    /// Returns the part of the range between a call and the one before it.
    [[nodiscard]] TimeNs gapBefore(CallRef ref, bool onlyIfCut) const;
    void addCall(CallRef ref, bool atEdge);
    void addMessages(CallRef ref, const trace::EventDetails& begin);
    void collectTraffic();

    const Timeline* m_timeline;
    RunRange m_range;
    CallFilter m_filter;
    std::vector<Alignment> m_borders; ///< These are the start and the end of a step, until they are computed.
    std::vector<Rank> m_ranks;
    TimeNs m_end = 0;
    std::uint64_t m_turn = 0;
    std::uint64_t m_seen = 0;
    std::uint64_t m_total = 0;
    std::vector<Traffic> m_traffic;
    std::map<std::pair<CodeAddress, trace::FunctionId>, SiteTime> m_sites;
};

} // namespace stopline::replay

#pragma once

#include "replay/analyses/checks/findings/one_sided/window_access.h"
#include "tracelib/format/control/watch_file.h"

namespace stopline::replay {

/// The memory that the replay of one rank has to watch, as in watch_file.h.
struct WatchPlan {
    /// Why a watch exists.
    struct Reason {
        CallRef call;
        bool inWindow = false;
        bool mayPoll = false;
    };
    std::vector<trace::WatchAnchor> anchors;
    std::vector<trace::Watch> watches;
    std::vector<Reason> reasons; ///< It is indexed by watch.
    std::vector<CallRef> groups; ///< The first call of each group.
    bool cutShort = false;
};

/// Finds the spans of events in which a rank's loads and stores would be concurrent with MPI's. RmaWalk owns
/// it.
class WatchPlanner {
  public:
    WatchPlanner(const Evidence& evidence, const std::vector<WindowFacts>& facts, const RankClocks& clocks)
        : m_evidence(evidence), m_facts(facts), m_clocks(clocks), m_ranks(facts.size()) {}

    /// The access's rank must be at its begin.
    void add(const WindowAccess& access);
    /// Call it when the rank is at the end of this call, and holds this lock on its own memory.
    void end(CallRef call, std::pair<HeldLock, std::uint64_t> ownLock);
    /// Adds the buffers of the rank's own incomplete operations.
    [[nodiscard]] WatchPlan finish(const CheckResults& results) const;

  private:
    struct Span {
        WindowAccess access;
        std::uint64_t from = 0;
        std::uint64_t to = 0; ///< It is 0 until the owner knows that the access is complete.
    };
    struct LockChange {
        std::uint64_t event;
        HeldLock lock;
        std::uint64_t window;
    };
    struct RankState {
        std::vector<Span> spans;
        /// The open spans, by the rank and the event that may end them.
        std::map<RankId, std::multimap<std::uint64_t, std::size_t>> open;
        std::vector<LockChange> locks{{0, HeldLock::None, 0}};
        std::vector<std::uint64_t> polls;
    };
    class Builder;
    void planSpan(const RankState& own, const Span& span, Builder& builder) const;

    const Evidence& m_evidence;
    const std::vector<WindowFacts>& m_facts;
    const RankClocks& m_clocks;
    std::vector<RankState> m_ranks;
};

} // namespace stopline::replay

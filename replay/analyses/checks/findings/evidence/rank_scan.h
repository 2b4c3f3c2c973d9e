#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"
#include "replay/analyses/checks/findings/evidence/unchecked.h"
#include "replay/model/recording/open_requests.h"

#include <set>

namespace stopline::replay {

/// One pass over the events of a rank. It finds leaks and concurrent collectives. FindingAnalysis owns one
/// for each rank. The evidence must outlive it.
class RankScan {
  public:
    RankScan(const Evidence& evidence, RankId rank, const CheckResults& results);

    /// Examines some more events. Returns true when it has reported everything.
    bool advance(FindingList& findings);
    /// Returns the call with the arguments of this rank's half of a message: `call` itself, or the one that
    /// made its persistent request. The result is empty if several could have.
    [[nodiscard]] MaybeCall origin(CallRef call, const Message& message, bool sending) const;
    /// Returns true if the rank still has requests after this wait.
    [[nodiscard]] bool leavesRequests(CallRef call) const { return m_leavesRequests[call.call.value()]; }
    /// Returns the calls that made the persistent requests which are neither started nor freed.
    [[nodiscard]] std::vector<CallRef> idleRequests() const;
    [[nodiscard]] const std::vector<CallRef>& failedFileCalls() const { return m_failedFileCalls; }
    [[nodiscard]] const UncheckedFeatures& unchecked() const { return m_unchecked; }
    /// Returns true if a callback has communicated, so some messages and completions are not in the trace.
    [[nodiscard]] bool hasHiddenCalls() const { return m_hiddenCalls; }

  private:
    using Envelope =
        std::tuple<bool, std::uint64_t, std::int32_t, std::int32_t>; ///< sending, communicator, peer, tag

    void onBegin(EventIndex event, const trace::EventDetails& begin, FindingList& findings);
    void onEnd(EventIndex event, const trace::EventDetails& end);
    void reportLeaks(FindingList& findings) const;
    void reportIdleRequests(FindingList& findings) const;
    /// Adds the call that has overwritten the handle of a leaked request, if one has.
    void explainLeak(CallRef made, Finding& finding) const;
    [[nodiscard]] CallRef callAt(EventIndex event) const;

    const Evidence& m_evidence;
    RankId m_rank;
    std::uint64_t m_next;
    bool m_threads;
    bool m_listsCut = false; ///< It is true if a call completed more requests than its event can list.
    bool m_hiddenCalls;
    std::set<CommIndex> m_freedInCallbacks;
    std::vector<CallRef> m_failedFileCalls;
    UncheckedFeatures m_unchecked;
    struct Overwrite {
        CallRef victim;
        CallRef by;
        std::uint64_t count;
    };
    std::vector<Overwrite> m_overwrites;
    /// The calls whose requests outlast MPI_Finalize, as far as the checks know.
    std::set<CallRef> m_unfreed;
    RequestTracker m_requests;
    std::vector<bool> m_leavesRequests;              ///< It is indexed by call.
    std::set<EventIndex> m_failed;                   ///< The calls that made no request after all.
    std::map<CommIndex, CallRef> m_handles;          ///< The handles that are not freed yet.
    std::map<std::uint16_t, CallRef> m_inCollective; ///< It is indexed by thread.
    std::map<Envelope, MaybeCall> m_persistent;
    /// The number of freed idle requests. The trace does not say which request was freed if it was not
    /// active.
    std::size_t m_idleFreed = 0;
};

} // namespace stopline::replay

#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"
#include "replay/analyses/checks/findings/one_sided/call_details.h"

namespace stopline::replay {

/// Follows the epochs of one rank's windows, and reports the calls that break their rules. It needs only the
/// trace. OneSidedCheck owns it.
class RmaEpochs {
  public:
    explicit RmaEpochs(const Evidence& evidence) : m_evidence(evidence) {}

    /// Call it for each call of the rank, in order.
    void examine(CallRef call, FindingList& findings);
    [[nodiscard]] const CallDetails& details() const { return m_details; }

  private:
    static constexpr std::int32_t kAllTargets = INT32_MIN;
    struct Window {
        MaybeCall fence;                       ///< The last fence.
        MaybeCall pending;                     ///< The first transfer since then that needs another.
        std::map<std::int32_t, CallRef> locks; ///< It is indexed by target.
        MaybeCall start;
        MaybeCall post;
    };
    struct Violation {
        QString text; ///< It follows the name of the call.
        MaybeCall other{};
        bool harmless = false; ///< It is true if MPI has accepted it, and the result is right.
    };
    using Verdict = std::optional<Violation>;

    [[nodiscard]] Verdict judge(CallRef call, const Window& window) const;
    [[nodiscard]] Verdict judgeTransfer(CallRef call, const Window& window) const;
    [[nodiscard]] Verdict judgeAssertion(CallRef call) const;
    [[nodiscard]] Verdict whileOpen(const MaybeCall& opener) const;
    [[nodiscard]] Verdict whileAccessing(const Window& window) const;
    [[nodiscard]] Verdict whilePending(const Window& window) const;
    void apply(CallRef call, Window& window) const;
    void report(CallRef call, const Violation& violation, FindingList& findings) const;
    void reportIncomplete(CallRef call, const Window& window, FindingList& findings) const;

    const Evidence& m_evidence;
    CallDetails m_details{m_evidence.timeline};
    std::map<CommIndex, Window> m_windows;
};

} // namespace stopline::replay

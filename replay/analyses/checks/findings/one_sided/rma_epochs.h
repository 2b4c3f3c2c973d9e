#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"
#include "replay/analyses/checks/findings/one_sided/call_details.h"

namespace stopline::replay {

/// Follows the epochs of one rank's windows, and reports the calls that break their rules. It needs only the
/// trace.
class RmaEpochs {
  public:
    explicit RmaEpochs(const Evidence& evidence) : m_evidence(evidence) {}

    /// For each call of the rank, in order.
    void examine(CallRef call, FindingList& findings);
    [[nodiscard]] const CallDetails& details() const { return m_details; }

  private:
    static constexpr std::int32_t kAllTargets = INT32_MIN;
    struct Window {
        MaybeCall fence;                       ///< the last one
        MaybeCall pending;                     ///< the first transfer since then that needs another
        std::map<std::int32_t, CallRef> locks; ///< by target
        MaybeCall start;
        MaybeCall post;
    };
    struct Violation {
        QString text; ///< follows the name of the call
        MaybeCall other{};
        bool harmless = false; ///< MPI has accepted it, and the result is right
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

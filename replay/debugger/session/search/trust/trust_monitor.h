#pragma once

#include "replay/debugger/session/api/trust.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/search/trust/reduction_operator.h"

#include <QPointer>

#include <map>

namespace stopline::replay {

class BreakpointApi;
struct Core;
class RecordSystem;
class ReplayVerifier;
class RewindOperation;

/// Joins the agents' reports with the verifier's verdicts. Debugger owns it.
class TrustMonitor final : public TrustLedger {
  public:
    TrustMonitor(Core& core, const RecordSystem& record, const BreakpointApi& breakpoints,
                 RewindOperation& moves, ReplayVerifier& verifier);

    [[nodiscard]] Trust ofPast(RankId rank) const override;
    [[nodiscard]] Trust ofExecution(RankId rank) const override;
    [[nodiscard]] bool mayHaveRaced(RankId rank) const override;
    [[nodiscard]] Trust ofVerdict(RankId rank, const verify::Verdict& verdict) const override;
    /// The answers of this other session count as those of the good run.
    void followGoodRun(const TrustLedger& other);

  private:
    struct RankState {
        QPointer<QObject> link;
        trust::Report past;      ///< It comes from the latest past process with a difference.
        bool hasThreads = false; ///< A past process of the rank has had several.
        /// Only reports with a doubt are kept, by their first segment.
        std::map<std::uint64_t, trust::Report> verified;
        /// They are read when they are needed. The keys are entry addresses.
        std::map<std::uint64_t, std::optional<ReductionOperator>> operators;
    };

    void warnOfOperators(RankId rank);
    /// Gives the verifier a few seconds to explain other data of the past processes by unset bytes.
    void reviewMove(const std::function<void()>& done);
    void listenTo(RankId rank);
    void take(RankId rank, const trust::Report& report);
    [[nodiscard]] Trust describe(RankId rank, const trust::Report& report) const;

    Core& m_core;
    const RecordSystem& m_record;
    const BreakpointApi& m_breakpoints;
    ReplayVerifier& m_verifier;
    PerJob<std::map<RankId, RankState>> m_ranks;
    PerJob<bool> m_reviewIsSlow;
};

} // namespace stopline::replay

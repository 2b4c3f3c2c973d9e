#pragma once

#include "replay/session/api/trust.h"
#include "replay/session/core/job_scope.h"

#include <QPointer>

#include <map>

namespace stopline::replay {

struct Core;
class RecordSystem;
class ReplayVerifier;

/// Joins the agents' reports with the verifier's verdicts.
class TrustMonitor final : public TrustLedger {
  public:
    TrustMonitor(Core& core, const RecordSystem& record, ReplayVerifier& verifier);

    [[nodiscard]] Trust ofPast(RankId rank) const override;
    [[nodiscard]] Trust ofVerdict(RankId rank, const verify::Verdict& verdict) const override;
    /// The answers of this other session count as those of the good run.
    void followGoodRun(const TrustLedger& other);

  private:
    struct RankState {
        QPointer<QObject> link;
        trust::Report past;                              ///< of the latest past process with a difference
        std::map<std::uint64_t, trust::Report> verified; ///< by first segment; only those with a doubt
    };

    void listenTo(RankId rank);
    void take(RankId rank, const trust::Report& report);
    [[nodiscard]] Trust describe(RankId rank, const trust::Report& report) const;

    Core& m_core;
    const RecordSystem& m_record;
    ReplayVerifier& m_verifier;
    PerJob<std::map<RankId, RankState>> m_ranks;
};

} // namespace stopline::replay

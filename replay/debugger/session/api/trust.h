// How far an answer about the past can be trusted. See resources/docs/internals/trust.md.
#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/protocol/trust_protocol.h"

#include <QObject>

namespace stopline::replay {

struct Trust {
    trust::State state = trust::State::Unchecked;
    RankId rank{0};
    QString reason = {}; ///< It completes "rank N ...".
    SourceLocation location = {};
    trust::Report report = {};
    bool inGoodRun = false;
    bool isShown = false; ///< The user needs no further warning.

    [[nodiscard]] bool isDoubtful() const { return state > trust::State::Unchecked; }
    /// "rank 3 sends other data in MPI_Send than it did live (halo.c:12)"
    [[nodiscard]] QString text() const;
    /// Keeps the worse of the two.
    void add(const Trust& other);
};

/// Every answer of a seeker passes here, so no search has to pass its trust on. The Debugger owns it.
class TrustLedger : public QObject {
    Q_OBJECT

  public:
    /// The rank must be in the past.
    [[nodiscard]] virtual Trust ofPast(RankId rank) const = 0;
    /// It is doubtful if the job is a re-execution in which the rank may have other values than it had in the
    /// recorded run.
    [[nodiscard]] virtual Trust ofExecution(RankId rank) const = 0;
    /// Returns true if a data race can have given the rank's past process other values than the live rank
    /// had.
    [[nodiscard]] virtual bool mayHaveRaced(RankId rank) const = 0;
    [[nodiscard]] virtual Trust ofVerdict(RankId rank, const verify::Verdict& verdict) const = 0;

  signals:
    /// An answer rests on these replays.
    void used(const stopline::replay::Trust& replays);
};

} // namespace stopline::replay

#pragma once

#include "replay/debugger/job/stored/lone_ranks.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"

#include <functional>
#include <memory>
#include <optional>

namespace stopline::replay {

class HistoryApi;

/// The saved ranks of a flight recording. Only as many are restored as the memory allows.
class SavedRankApi : public QObject {
    Q_OBJECT
  public:
    /// There is no result unless the rank is restored, or can be.
    [[nodiscard]] virtual std::optional<LoneRank> savedEvents(RankId rank) const = 0;
    /// It is null unless the open recording has a long history that can be read.
    [[nodiscard]] virtual HistoryApi* history() const = 0;
    /// Returns true if the rank is saved and not restored.
    [[nodiscard]] virtual bool canRestore(RankId rank) const = 0;
    /// Begins an operation that brings the rank to the end of its saved time. Other ranks may give way.
    virtual Status restore(RankId rank) = 0;
    /// Like restore(), but as a step of an operation that has surveyed the ranks. It takes the first of
    /// `ranks`, and as many others as fit. `done` learns whether they have arrived.
    virtual Status restoreFor(Verb verb, const QVector<RankId>& ranks,
                              const std::function<void(bool)>& done) = 0;
    /// Its agent has failed to restore it, so it is not tried again.
    virtual void noteUnrestorable(RankId rank) = 0;
    /// While the result exists, the rank does not give way.
    [[nodiscard]] virtual std::shared_ptr<const RankId> keep(RankId rank) = 0;

  signals:
    /// The rank has been restored from another span of a history, so what its replays have found is outdated.
    void spanReplaced(stopline::RankId rank);
    /// A history was opened or closed, or has other sets or ready spans.
    void spansChanged();
};

} // namespace stopline::replay

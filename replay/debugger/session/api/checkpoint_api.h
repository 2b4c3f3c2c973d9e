#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

#include <map>

namespace stopline::replay {

/// How much of the received messages domino logging has kept.
struct DominoShare {
    struct Counts {
        quint64 messages = 0;
        quint64 bytes = 0;
    };
    Counts kept;
    Counts received;
};

/// The job's checkpoints and data logs.
class CheckpointApi : public Interface {
  public:
    /// Brings the figures below up to date. It fails if the job is replaced meanwhile.
    virtual Task<> refresh() = 0;
    /// The ascending events of a rank's usable checkpoints.
    [[nodiscard]] virtual std::vector<EventIndex> checkpointEvents(RankId rank) const = 0;
    /// The place of the rank's live process, if it has one.
    [[nodiscard]] virtual std::optional<Place> logEnd(RankId rank) const = 0;
    [[nodiscard]] virtual QString summary(RankId rank) const = 0;
    /// There is no result without domino logging.
    [[nodiscard]] virtual std::optional<DominoShare> domino() const = 0;
    /// Lists the intervals that domino logging must replay to regenerate the messages of the interval that
    /// contains `event`.
    [[nodiscard]] virtual QStringList dependenceSet(RankId rank, EventIndex event) const = 0;
    /// The result of checkpointEvents() for each rank, which would look at the whole job each time.
    [[nodiscard]] virtual std::map<RankId, std::vector<EventIndex>> checkpointEventsByRank() const = 0;
};

} // namespace stopline::replay

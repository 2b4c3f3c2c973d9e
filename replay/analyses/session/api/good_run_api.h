#pragma once

#include "replay/debugger/session/api/uses.h"

namespace stopline::replay {

/// One rank of the good run, which replays alone in a session of its own.
class GoodRunApi : public Interface {
  public:
    enum class Need : std::uint8_t {
        Replay,
        Place, ///< It also needs the place that corresponds to that of the user's rank.
    };
    /// Begins a search, as those of SearchApi do. None of the user's ranks moves.
    virtual Status prepare(RankId rank, Need need) = 0;
    /// Call this function and place() only after prepare() has succeeded.
    [[nodiscard]] virtual std::shared_ptr<const Implementations> session() const = 0;
    [[nodiscard]] virtual const seek::Spot& place() const = 0;
    /// It changes whenever the user's rank moves.
    [[nodiscard]] virtual Target ownStop(RankId rank) const = 0;
};

} // namespace stopline::replay

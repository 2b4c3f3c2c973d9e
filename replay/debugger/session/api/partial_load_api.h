#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

#include <memory>

namespace stopline::replay {

/// Loads the events of a large job or recording that are not decoded yet; see Timeline::isPartial(). Each
/// load replaces the timeline. Places stay valid, but the numbers of calls change.
class PartialLoadApi : public Interface {
  public:
    /// Without this, every stop loads all events. Only a front end that loads what its commands need may
    /// call it.
    virtual void allow() = 0;
    /// Loads several times as many events of each rank as the timeline has, or waits for a load that is
    /// under way. Repeated calls end with a timeline that is not partial.
    virtual Task<> loadEarlier() = 0;
    /// Loads the events that a full load would have kept.
    virtual Task<> loadAll() = 0;
    /// Makes the tasks fail.
    virtual void cancel() = 0;
    /// While the result exists, a job that loads all events goes on doing so.
    [[nodiscard]] virtual std::shared_ptr<void> keepAll() = 0;
    /// Call it before a job is killed at the end of a session. Its end then fetches no earlier events.
    virtual void leaveEvents() = 0;
};

} // namespace stopline::replay

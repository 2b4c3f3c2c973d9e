// Loads the events of a large job that a command needs; see PartialLoadApi.
#pragma once

#include "app/dispatch/context.h"

namespace stopline::app {

/// Returns false for a verb that reads no earlier events, or that loads them itself.
[[nodiscard]] bool needsAllEvents(const ScriptLine& line);
/// The result keeps a job from starting partial loads. It may be null.
[[nodiscard]] std::shared_ptr<void> keepAllEvents(Context& c);
Task<> loadAllEvents(Context& c);
/// Loads one further range of earlier events.
Task<> loadEarlierEvents(Context& c);
/// Loads earlier events until `isDecided` holds, or until the timeline is not partial.
Task<> loadEventsUntil(Context& c, Context::Condition isDecided);

} // namespace stopline::app

// The facts that every answer of a served run ends with.
#pragma once

#include "app/dispatch/dispatcher.h"
#include "app/dispatch/reply.h"
#include "app/remote/run_protocol.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Notes when a recording is opened, because restored ranks look like a first execution. The dispatcher owns
/// it; see Dispatcher::state(). It must exist before a recording is opened.
class RecordingUse : public QObject {
  public:
    explicit RecordingUse(const Dispatcher& dispatcher);

    /// The number of the launch that followed, or will follow, the last opening of a recording.
    std::optional<std::uint32_t> firstLaunch;
};

/// Ranks in the same state and at the same line share a line. The smallest groups come first.
[[nodiscard]] QString placesOfRanks(replay::UsesAll session);
/// Returns true if a job lives that opening a file again would not bring back.
[[nodiscard]] bool holdsLiveJob(Dispatcher& dispatcher);

/// Returns the reply's own field `trust`, or else one that follows from the ranks. `searched` says that the
/// answer may come from other replays than those on show.
[[nodiscard]] QJsonObject trustOfReply(Dispatcher& dispatcher, const Reply& reply, bool searched);
/// An empty object counts as the best.
[[nodiscard]] QJsonObject worseTrust(const QJsonObject& one, const QJsonObject& other);

/// Returns a Done or Pending event. Without a trust, it gets that of the places.
[[nodiscard]] RunEvent closingEvent(Dispatcher& dispatcher, RunEvent::Kind kind, int code,
                                    const QJsonObject& trust);

} // namespace stopline::app

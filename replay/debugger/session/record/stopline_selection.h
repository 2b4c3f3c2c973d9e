#pragma once

#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/api/stopline_api.h"
#include "replay/model/timeline/timeline.h"

#include <optional>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class SessionEvents;

/// Holds the selected point, its frontiers and the stopline. RecordSystem owns it.
class StoplineSelection final : public StoplineApi {

  public:
    StoplineSelection(Core& core, const CurrentRecording& recording);

    void setPoint(std::optional<Point> point) override;
    [[nodiscard]] std::optional<Point> point() const override;
    [[nodiscard]] std::optional<Line> frontier(Frontier which) const override;
    void setStopline(Frontier which) override;
    void setStopline(const Line& line) override;
    [[nodiscard]] std::optional<Line> stopline() const override;
    [[nodiscard]] bool lacksEvents() const override;
    /// The rank of the point that the stopline was made from.
    [[nodiscard]] std::optional<RankId> stoplineRank() const { return m_lineRank; }
    /// Emits nothing: the caller announces the new timeline first.
    void clear();
    void growTo(std::size_t ranks);
    /// Names the same calls in a timeline that has replaced `former`, with another range of events. It emits
    /// nothing.
    void carryOver(const Timeline& former);

  private:
    /// Leaves the frontiers empty if earlier events could change them.
    void findFrontiers();

    SessionEvents& m_events;
    const CurrentRecording& m_recording;

    std::optional<Point> m_point;
    EventIndex m_pointBegin{0}; ///< The point's call begins here. Its index is valid only while it is loaded.
    std::optional<Line> m_past;
    std::optional<Line> m_future;
    std::optional<Line> m_line;
    std::optional<RankId> m_lineRank;
};

} // namespace stopline::replay

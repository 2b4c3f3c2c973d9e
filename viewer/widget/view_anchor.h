#pragma once

#include "viewer/model/diagram_model.h"

#include <optional>
#include <utility>

namespace stopline::viewer {

/// The axes of a partial timeline start at its first loaded events, so a load of earlier ones moves all
/// calls. This class measures that move. The DiagramWidget owns it.
class ViewAnchor {
  public:
    enum class Change : std::uint8_t {
        None,     ///< Neither timeline is partial.
        Extended, ///< The new timeline has the former events, and earlier ones.
        Moved,    ///< It has another part of the run.
    };

    /// Call it while the model still describes the former timeline, which may have been deleted.
    Change replace(const DiagramModel& model, Axis axis, const replay::Timeline* next) {
        const std::optional<Start> former = std::exchange(m_start, startOf(next));
        const bool isExtended = former && next != nullptr && former->rank.value() < next->rankCount() &&
                                next->firstEvent(former->rank) <= former->event &&
                                former->event <= next->lastEvent(former->rank);
        if (!isExtended) {
            m_due.reset();
            return former || m_start ? Change::Moved : Change::None;
        }
        if (!m_due) {
            m_due = Shift{.start = *former,
                          .axis = axis,
                          .position = model.position(former->rank.value(), former->event, axis)};
        }
        return Change::Extended;
    }

    /// Returns how far the calls have moved since the last call. The model must be prepared for the axis.
    [[nodiscard]] std::int64_t takeShift(const DiagramModel& model, Axis axis) {
        const std::optional<Shift> due = std::exchange(m_due, std::nullopt);
        if (!due || due->axis != axis) {
            return 0;
        }
        return model.position(due->start.rank.value(), due->start.event, axis) - due->position;
    }

  private:
    struct Start {
        RankId rank{0};
        EventIndex event{0};
    };
    struct Shift {
        Start start;
        Axis axis = Axis::Time;
        std::int64_t position = 0;
    };

    static std::optional<Start> startOf(const replay::Timeline* timeline) {
        const std::optional<RankId> late =
            timeline != nullptr && timeline->isPartial() ? timeline->startsLate() : std::nullopt;
        if (!late) {
            return std::nullopt;
        }
        return Start{.rank = *late, .event = timeline->firstEvent(*late)};
    }

    std::optional<Start> m_start; ///< It is empty unless the timeline is partial.
    std::optional<Shift> m_due;
};

} // namespace stopline::viewer

#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>

#include <map>

namespace stopline::replay {

/// The names that a rank has given its communicators, and the handles by which its process knows them.
class CommunicatorLog {
  public:
    /// Both are value logs. Handles differ between the jobs of one execution, so they have their own.
    CommunicatorLog(const QByteArray& names, const QByteArray& handles);

    /// The name that it had after this event, or else the first one that it got. Empty if it has none.
    [[nodiscard]] QString nameOf(CommIndex comm, EventIndex event) const;
    /// The event at which the communicator that has this handle after `event` was made.
    [[nodiscard]] std::optional<EventIndex> creationOf(std::uint64_t handle, bool fortran,
                                                       EventIndex event) const;

    /// A call of MPI_Cart_create.
    struct Grid {
        EventIndex made;
        std::vector<std::int64_t> extents;
    };
    /// In the order of their creation.
    [[nodiscard]] const std::vector<Grid>& grids() const { return m_grids; }

  private:
    struct Life {
        EventIndex made;
        EventIndex freed;
        std::uint64_t handle;
        std::int64_t fortran;
    };

    std::map<CommIndex, std::vector<std::pair<EventIndex, QString>>> m_names;
    std::vector<Life> m_lives;
    std::vector<Grid> m_grids;
    EventIndex m_end = kNoThreshold; ///< later changes of handles are missing
};

} // namespace stopline::replay

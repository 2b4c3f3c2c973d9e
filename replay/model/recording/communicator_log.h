#pragma once

#include "replay/model/timeline/timeline.h"

#include <QString>

#include <map>

namespace stopline::replay {

/// The names that a rank has given its communicators, and the handles by which its process knows them. It
/// copies them from the value logs at its construction, and does not change afterwards.
class CommunicatorLog {
  public:
    /// Both arguments are value logs. The handles come from a log of their own, because they differ between
    /// the jobs of one execution.
    CommunicatorLog(const QByteArray& names, const QByteArray& handles);

    /// Returns the name that the communicator had after this event, or else the first name that it got. The
    /// result is empty if it has none.
    [[nodiscard]] QString nameOf(CommIndex comm, EventIndex event) const;
    /// Returns the creation event of the communicator that has this handle after `event`.
    [[nodiscard]] std::optional<EventIndex> creationOf(std::uint64_t handle, bool fortran,
                                                       EventIndex event) const;

    /// A call of MPI_Cart_create.
    struct Grid {
        EventIndex made;
        std::vector<std::int64_t> extents;
    };
    /// Returns the grids in the order of their creation.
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
    EventIndex m_end = kNoThreshold; ///< Changes of handles after this event are missing.
};

} // namespace stopline::replay

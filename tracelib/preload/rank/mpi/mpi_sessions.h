// The MPI sessions of a program that does not call MPI_Init. It has no MPI_COMM_WORLD and no MPI_COMM_SELF,
// so the library derives what it needs of them from one of the sessions. That adds no communication.
#pragma once

#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/rank/mpi/dialect.h"

namespace stopline::preload {

/// Keeps the list of open sessions. The process has one instance, `mpiSessions`.
class MpiSessions {
  public:
    /// These call MPI's functions, and keep the list of the open sessions.
    int open(MPI_Info info, MPI_Errhandler handler, MPI_Session* session);
    int close(MPI_Session* session);

    [[nodiscard]] bool anyOpen() const { return m_count != 0; }
    /// Returns true if the recording has begun without MPI_Init, and its session is open.
    [[nodiscard]] bool carryRecording() const { return m_carries; }
    /// Returns true if closing this session would leave the recording without MPI.
    [[nodiscard]] bool isLast(MPI_Session session);

    /// Returns MPI_COMM_SELF, while the recording has its own communicator in `mpi.predefined.self`.
    [[nodiscard]] MPI_Comm predefinedSelf() const { return m_predefinedSelf; }
    /// Gives the table of communicators its world, and replaces `mpi.predefined.self`. Returns false if MPI
    /// refuses.
    bool adopt();

  private:
    void release();

    Pool<MPI_Session, 8> m_open; ///< The recording uses the first.
    std::size_t m_count = 0;
    MPI_Comm m_predefinedSelf{};
    bool m_carries = false;
};
extern MpiSessions mpiSessions;

} // namespace stopline::preload

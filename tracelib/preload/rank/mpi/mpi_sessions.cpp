#include "tracelib/preload/rank/mpi/mpi_sessions.h"

#include "tracelib/preload/base/spin_lock.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <algorithm>

namespace stopline::preload {

constinit MpiSessions mpiSessions{};

namespace {

constinit std::atomic<bool> sessionsLocked{false}; ///< any thread may open a session at any time

bool groupOfSet(MPI_Session session, const char* set, MPI_Group& group) {
    const auto make = reinterpret_cast<int (*)(MPI_Session, const char*, MPI_Group*)>(
        nextDefinition("PMPI_Group_from_session_pset"));
    return make != nullptr && make(session, set, &group) == MPI_SUCCESS;
}

bool hasWorldModel() {
    int initialized = 0;
    reinterpret_cast<int (*)(int*)>(nextDefinition("PMPI_Initialized"))(&initialized);
    return initialized != 0;
}

} // namespace

int MpiSessions::open(MPI_Info info, MPI_Errhandler handler, MPI_Session* session) {
    const int code = mpi.real.Session_init(info, handler, session);
    const SpinGuard lock(sessionsLocked);
    if (code == MPI_SUCCESS && m_open.reserve(m_count + 1)) {
        m_open[m_count++] = *session;
    }
    return code;
}

bool MpiSessions::isLast(MPI_Session session) {
    return m_carries && m_count == 1 && m_open[0] == session && !hasWorldModel();
}

int MpiSessions::close(MPI_Session* session) {
    bool wasUsed = false;
    if (session != nullptr) {
        const SpinGuard lock(sessionsLocked);
        wasUsed = m_carries && m_open[0] == *session;
        m_count = std::size_t(std::remove(m_open.data(), m_open.data() + m_count, *session) - m_open.data());
    }
    if (wasUsed) {
        release();
        if (MPI_Group world{}; !(anyOpen() && adopt()) && hasWorldModel() &&
                               mpi.real.Comm_group(mpi.predefined.world, &world) == MPI_SUCCESS) {
            mpi.comms.setWorld(world);
        }
    }
    return mpi.real.Session_finalize(session);
}

bool MpiSessions::adopt() {
    const Asking asking;
    MPI_Group world{};
    MPI_Group own{};
    if (!groupOfSet(m_open[0], "mpi://WORLD", world) || !groupOfSet(m_open[0], "mpi://SELF", own)) {
        return false;
    }
    mpi.comms.setWorld(world);
    m_predefinedSelf = mpi.predefined.self;
    m_carries =
        mpi.real.Comm_create_from_group(own, "org.stopline.self", mpi.predefined.infoNull,
                                        mpi.predefined.errorsReturn, &mpi.predefined.self) == MPI_SUCCESS;
    mpi.real.Group_free(&own);
    return m_carries;
}

/// MPI may refuse to close a session that still has objects.
void MpiSessions::release() {
    m_carries = false;
    mpi.real.Comm_free(&mpi.predefined.self);
    mpi.comms.freeWorld();
    mpi.predefined.self = m_predefinedSelf;
}

} // namespace stopline::preload

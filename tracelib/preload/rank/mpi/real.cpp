#include "tracelib/preload/rank/mpi/real.h"

#include "tracelib/preload/base/mpi_names.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/rank/mpi/mpi_sessions.h"
#include "tracelib/preload/rank/mpi/mpi_state.h"

#include <cerrno>
#include <cstring>
#include <dlfcn.h>

namespace stopline::preload {

constinit MpiState mpi{};

namespace {

bool found = false;
bool rightDialect = false;

} // namespace

void* findMpiData(const char* name) {
    // The program may hold its own copy of the library's data: the default order finds the one in use.
    void* address = ownSymbol(RTLD_DEFAULT, name);
    return address != nullptr ? address : findInMpiModules(name);
}

bool mpiIsLinked() {
    return ownSymbol(RTLD_NEXT, "PMPI_Init") != nullptr;
}

bool findReal() {
    if (found) {
        return rightDialect;
    }
    const int savedErrno = errno;
#define STOPLINE_FUNCTION(name, class_, ...)                                                                 \
    mpi.real.name = reinterpret_cast<decltype(mpi.real.name)>(nextDefinition("PMPI_" #name));
#include "tracelib/format/functions.def"
#if STOPLINE_HAS_MPI4
#include "tracelib/format/functions_mpi4.def"
#endif
#undef STOPLINE_FUNCTION
#define STOPLINE_HELPER(name)                                                                                \
    mpi.real.name = reinterpret_cast<decltype(mpi.real.name)>(nextDefinition("PMPI_" #name));
    STOPLINE_HELPERS(STOPLINE_HELPER)
#undef STOPLINE_HELPER
    rightDialect = mpi.real.Init != nullptr && findPredefined(mpi.predefined, findMpiData);
    // Before MPI is there nothing is settled: a later call looks again.
    found = mpi.real.Init != nullptr;
    errno = savedErrno;
    return rightDialect;
}

void makeProgress() {
    if (rank.phase != Phase::Live) {
        return;
    }
    // Any call that looks for a message makes progress unless it finds one: so it looks for what nobody
    // sends. MPICH serves MPI_COMM_SELF from a queue of its own, without progress.
    int own = 0;
    int flag = 0;
    MPI_Comm comm = mpi.predefined.world;
    if (mpiSessions.carryRecording()) {
        const CommEntry* shared = mpi.comms.anyWithPeers();
        comm = shared != nullptr ? handleOf<MPI_Comm>(shared->handle) : mpi.predefined.self;
    }
    mpi.real.Comm_rank(comm, &own);
    mpi.real.Iprobe(own, rank.tagUpperBound, comm, &flag, MPI_STATUS_IGNORE);
}

} // namespace stopline::preload

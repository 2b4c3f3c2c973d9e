// The handles and names of communicators, which the trace does not have.
#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/features/trace/frame.h"

#include <cstring>

namespace stopline::preload {

namespace {

/// The limit keeps room in the log for the inputs of a replay.
void writeCommunicatorNote(CheckRecord::Kind kind, std::uint64_t count, std::string_view text) {
    static constinit std::atomic<std::size_t> written[2] = {};
    if (written[kind == CheckRecord::Kind::Communicator ? 0 : 1]++ < trace::kMostCommunicatorRecords) {
        Reporter::write(kind, {rank.recorder.lastEvent(), 0, 0, false}, count, text);
    }
}

} // namespace

void noteNewCommunicator(MPI_Comm comm, int dimensions, const int* extents) {
    if (!isSome(comm)) {
        return;
    }
#ifdef STOPLINE_DIALECT_MPICH
    const MPI_Fint fortran = comm;
#elif defined(STOPLINE_DIALECT_ABI)
    const MPI_Fint fortran = -1; // asking for the number would allocate one
#else
    const auto convert = STOPLINE_LOCAL_MPI(Comm_c2f);
    const MPI_Fint fortran = convert != nullptr ? convert(comm) : -1;
#endif
    constexpr int kMostDimensions = 8;
    std::byte bytes[8 * (1 + kMostDimensions)];
    trace::ByteWriter writer(bytes, sizeof bytes);
    writer.signedVarint(fortran);
    for (int axis = 0; axis < dimensions && dimensions <= kMostDimensions; ++axis) {
        writer.signedVarint(extents[axis]);
    }
    writeCommunicatorNote(CheckRecord::Kind::Communicator, keyOf(comm),
                          {reinterpret_cast<const char*>(bytes), writer.used()});
}

void noteFreedCommunicator(HandleKey handle) {
    writeCommunicatorNote(CheckRecord::Kind::Communicator, handle, {});
}

void noteCommunicatorName(MPI_Comm comm, const char* name) {
    if (!rank.owner || rank.phase != Phase::Live || name == nullptr) {
        return;
    }
    const CommIndex index = [comm] {
        const RankLock lock;
        return mpi.comms.indexOf(keyOf(comm));
    }();
    if (index != kNoComm) {
        writeCommunicatorNote(CheckRecord::Kind::CommunicatorName, index.value(),
                              {name, strnlen(name, MPI_MAX_OBJECT_NAME - 1)});
    }
}

} // namespace stopline::preload

#include "tracelib/preload/entry/stages/session.h"
#include "tracelib/preload/entry/wrappers/wrappers.h"

#include "tracelib/preload/rank/process/segments.h"
#include "tracelib/preload/entry/stages/late_finalize.h"
#include "tracelib/preload/entry/stages/replay_layer.h"
#include "tracelib/preload/features/python/script_end.h"
#include "tracelib/preload/features/faults/crash_watch.h"
#include "tracelib/preload/features/checks/bypass_watch.h"

#include <cerrno>
#include <cstdlib>

namespace stopline::preload {

namespace {

/// Return from main calls exit inside libc, past our own: this runs first of all handlers that are older than
/// MPI_Init.
void onExit(int code, void*) {
    replayLayer.beforeExit();
    if (rank.phase == Phase::Live) {
        stopAfterMain(code);
    }
}

int attributeOf(int keyval, int otherwise) {
    void* value = nullptr;
    int flag = 0;
    if (mpi.real.Comm_get_attr(mpi.predefined.world, keyval, static_cast<void*>(&value), &flag) != MPI_SUCCESS ||
        flag == 0) {
        return otherwise;
    }
    return *static_cast<int*>(value);
}

} // namespace

bool startRecording() {
    if (rank.phase != Phase::Outside || !findReal()) {
        return false;
    }
    const int savedErrno = errno;
    const bool ours = claim();
    bypassWatch.report();
    errno = savedErrno;
    if (!ours) {
        return false;
    }
    if (!rank.replays()) {
        listSegments(trace::kMappedBeforeInit);
    }
    rank.phase = Phase::Starting;
    rank.recording.store(true, std::memory_order_release);
    return true;
}

/// The end of both ways to start.
static void goLive(int number, int size) {
    rank.header->worldSize.store(size, std::memory_order_relaxed);
    rank.header->worldRank.store(number, std::memory_order_release);
    const int savedErrno = errno;
    on_exit(onExit, nullptr);
    if (rank.logMode == LogMode::Log && rank.dataControl->interval != 0) {
        callAtScriptEnd([] { replayLayer.beforeExit(); });
    }
    if (rank.header->gate.load(std::memory_order_relaxed) == 0) { // a debugger sees the faults itself
        CrashWatch::watchLibrary();
    }
    errno = savedErrno;
    rank.phase = Phase::Live;
}

bool startSessionRecording() {
    constexpr int kLeastTagBound = 32767;
    if (thread.depth != 0 || !mpiSessions.anyOpen()) {
        return false;
    }
    if (rank.owner && rank.phase == Phase::Finalized) {
        complain("a session is used after MPI has been finalized", 0);
    }
    if (rank.replays() || !startRecording()) {
        return false;
    }
    endDataLog(trace::DataLimit::Function);
    ++thread.depth; // MPI may call its own functions
    const CommEntry* world = mpiSessions.adopt() ? mpi.comms.describePredefined(rank.recorder, mpiSessions.predefinedSelf()) : nullptr;
    --thread.depth;
    if (world == nullptr) {
        rank.recording.store(false, std::memory_order_release);
        complain("the session does not tell the group of all ranks", 0);
        return false;
    }
    listSegments(trace::kMappedAfterInit);
    rank.multiple = true; // another session may have another level of thread support
    rank.tagUpperBound = kLeastTagBound;
    waitAtGate(trace::Gate::Init);
    goLive(world->rank, world->size);
    waitAtGate(trace::Gate::InitEnd);
    return true;
}

void becomeLive() {
    listSegments(trace::kMappedAfterInit);
    int number = -1;
    int size = 0;
    int level = MPI_THREAD_SINGLE;
    mpi.real.Comm_rank(mpi.predefined.world, &number);
    mpi.real.Comm_size(mpi.predefined.world, &size);
    mpi.real.Query_thread(&level);
    rank.multiple = level == MPI_THREAD_MULTIPLE;
    rank.tagUpperBound = attributeOf(MPI_TAG_UB, 32767);
    if (rank.header->findRaces.load(std::memory_order_relaxed) != 0) {
        ordering.online.start(number, size);
    }
    mpi.comms.addPredefined(rank.recorder);
    goLive(number, size);
}

} // namespace stopline::preload

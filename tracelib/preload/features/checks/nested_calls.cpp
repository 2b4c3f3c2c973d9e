// Calls from attribute callbacks and error handlers make no events, because events cannot nest.
#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/features/trace/frame.h"
#include "tracelib/preload/logs/values/values.h"

namespace stopline::preload {

namespace {

bool isNested() {
    return thread.depth != 0 && rank.owner && rank.phase != Phase::Outside && !thread.asking;
}

} // namespace

void noteNestedFree(HandleKey handle) {
    if (!isNested()) {
        return;
    }
    const CommIndex index = [handle] {
        const RankLock lock;
        const CommIndex known = mpi.comms.indexOf(handle);
        if (known != kNoComm) {
            mpi.comms.remove(handle);
        }
        return known;
    }();
    if (index != kNoComm) {
        Reporter::write(CheckRecord::Kind::Released, {rank.recorder.lastEvent(), 0, 0, false}, index.value());
        noteFreedCommunicator(handle);
    }
}

void noteNestedCall(const void* caller) {
    static constinit std::atomic<bool> noted{false};
    if (isNested() && !noted && isProgramCode(fromWord<const void*>(Word(callSite(caller).value()))) &&
        !noted.exchange(true)) {
        Reporter::write(CheckRecord::Kind::Hidden, {rank.recorder.lastEvent(), 0, 0, false}, 0);
    }
}

void noteFileOffset(std::int64_t offset) {
    constexpr int kMostOffsets = 1 << 18; // a few MiB of the log
    static constinit std::atomic<int> noted{0};
    if (noted < kMostOffsets && thread.tid != 0) {
        ++noted;
        Reporter::write(CheckRecord::Kind::FileAccess, {rank.recorder.lastEvent(), thread.ordinal, 0, true},
                        std::uint64_t(offset));
    }
}

} // namespace stopline::preload

#include "replay/debugger/link/rewind_state.h"

#include "gdbmi/base/native/native_text.h"

namespace stopline::agent {

messages::DataSettings DataConfig::message() const {
    return {.use = use,
            .intervalNs = intervalNs,
            .everyEvents = everyEvents,
            .memoryBytes = memoryBytes,
            .diskBytes = diskBytes,
            .directory = toNative(directory),
            .streams = {toNative(streams[0]), toNative(streams[1])},
            .calls = calls,
            .ignoresSends = ignoreSends,
            .lastNs = lastNs,
            .holdsAtNan = holdsAtNan,
            .history = history,
            .images = toNative(images),
            .neighbours = neighbours};
}

ReplayStatus ReplayStatus::from(const messages::Replay& replay, const messages::Progress& progress) {
    return {.calls = progress.loggedCalls,
            .inCall = progress.inLoggedCall,
            .way = replay.way,
            .missing = replay.missing,
            .ended = replay.ended,
            .why = fromNative(replay.why),
            .differsSince = replay.differsSince,
            .difference = fromNative(replay.difference),
            .origin = replay.origin,
            .untouched = replay.isUntouched,
            .report = fromNative(replay.report)};
}

QString ReplayStatus::endText(const QString& rank) const {
    return ended == trace::PastEnd::Present
               ? QStringLiteral("The data log ends where rank %1 %2.").arg(rank, why)
               : QStringLiteral("Rank %1 %2.").arg(rank, why);
}

void RewindState::update(const messages::LogState& state) {
    limit = state.limit;
    refusal = state.refusal;
    diskError = state.diskError;
    directory = fromNative(state.directory);
    logBytes = state.logBytes;
    memoryBudget = state.memoryBudget;
    diskBudget = state.diskBudget;
    replayBytes = state.replayBytes;
    forkHazard = fromNative(state.forkHazard);
    shadowFailure = fromNative(state.shadowFailure);
    alone = ReplayStatus::from(state.alone, {});
    storedCalls = state.storedCalls;
}

QString RewindState::explain(trace::DataLimit reason) const {
    using trace::DataLimit;
    switch (reason) {
    case DataLimit::OneSided:
        return QStringLiteral("uses one-sided communication that is not logged, such as MPI_Win_shared_query "
                              "on a window that is not shared");
    case DataLimit::Processes:
        return QStringLiteral("spawns or connects to other processes");
    case DataLimit::Threads:
        return QStringLiteral("calls MPI from a thread whose calls cannot be logged");
    case DataLimit::FreedReceive:
        return QStringLiteral("frees the request of a file read or a combined receive before it completes");
    case DataLimit::Function:
        return QStringLiteral(
            "uses sessions, a data representation or a function of MPI 4.1 or of an MPIX extension");
    case DataLimit::Datatype:
        return QStringLiteral("uses a datatype whose layout cannot be determined");
    case DataLimit::Exec:
        return QStringLiteral("runs more than one program that is linked to MPI");
    case DataLimit::Values:
        return QStringLiteral("reads more clock values or random bytes than can be recorded");
    case DataLimit::Memory:
        return QStringLiteral("has no memory for its data log");
    case DataLimit::Disk:
        return QStringLiteral("could not write its data log%1 (%2)")
            .arg(diskError == 0 ? QString()
                                : QStringLiteral(" in %1: %2").arg(directory, qt_error_string(diskError)),
                 diskError == EFBIG ? QStringLiteral("raise `ulimit -f`")
                                    : QStringLiteral("choose another directory with --log-directory"));
    case DataLimit::Budget:
        return QStringLiteral(
            "is too large for its share of the checkpoint memory (raise --checkpoint-memory)");
    case DataLimit::BusyThread:
        return QStringLiteral("has a thread that cannot be interrupted for a checkpoint");
    case DataLimit::Fork:
        return QStringLiteral("could not fork a checkpoint (check ulimit -u and the free memory)");
    case DataLimit::Gpu:
        return QStringLiteral("uses a GPU or other memory that the processor cannot read");
    case DataLimit::None:
        break;
    }
    return QStringLiteral("has no checkpoint that far back (raise --log-size or --checkpoint-memory)");
}

} // namespace stopline::agent

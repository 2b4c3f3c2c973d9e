#include "replay/debugger/link/rewind_state.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/link/agent_link_impl.h"

namespace stopline::agent {

Fields DataConfig::fields() const {
    return {{"data", std::to_string(static_cast<int>(use))},
            {"interval", std::to_string(intervalNs)},
            {"every", std::to_string(everyEvents)},
            {"memory", std::to_string(memoryBytes)},
            {"disk", std::to_string(diskBytes)},
            {"logdir", toNative(directory)},
            {"stream0", toNative(streams[0])},
            {"stream1", toNative(streams[1])},
            {"calls", std::to_string(calls)},
            {"last", std::to_string(lastNs)},
            {"nan", holdsAtNan ? "1" : "0"},
            {"history", history},
            {"images", toNative(images)},
            {"neighbours", std::to_string(neighbours)},
            {"ignoresends", ignoreSends ? "1" : "0"}};
}

ReplayStatus ReplayStatus::from(const Fields& fields) {
    return {unsignedField(fields, "calls", 0),
            unsignedField(fields, "incall", 0) != 0,
            static_cast<PastWay>(unsignedField(fields, "way", 0)),
            unsignedField(fields, "missing", 0),
            static_cast<trace::PastEnd>(unsignedField(fields, "ended", 0)),
            fieldText(fields, "why"),
            unsignedField(fields, "since", 0),
            fieldText(fields, "differs"),
            unsignedField(fields, "origin", 0),
            unsignedField(fields, "untouched", 0) != 0,
            fieldText(fields, "report")};
}

QString ReplayStatus::endText(const QString& rank) const {
    return ended == trace::PastEnd::Present
               ? QStringLiteral("The data log ends where rank %1 %2.").arg(rank, why)
               : QStringLiteral("Rank %1 %2.").arg(rank, why);
}

void RewindState::update(const Fields& fields) {
    limit = static_cast<trace::DataLimit>(unsignedField(fields, "limit", 0));
    refusal = static_cast<trace::DataLimit>(unsignedField(fields, "refusal", 0));
    diskError = static_cast<int>(numberField(fields, "error", 0));
    directory = fieldText(fields, "logdir");
    logBytes = unsignedField(fields, "logbytes", 0);
    memoryBudget = unsignedField(fields, "memory", 0);
    diskBudget = unsignedField(fields, "disk", 0);
    replayBytes = unsignedField(fields, "replays", 0);
    forkHazard = fieldText(fields, "hazard");
    shadowFailure = fieldText(fields, "shadowfailure");
    alone = ReplayStatus::from(fields);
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

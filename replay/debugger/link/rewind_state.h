// The debugger's view of the messages about a data log, with Qt's strings.
#pragma once

#include "replay/protocol/messages.h"
#include "tracelib/format/control/checkpoint_info.h"

#include <QString>

namespace stopline::agent {

struct DataConfig {
    DataUse use = DataUse::Off;
    /// This is the shortest time between periodic checkpoints. With 0, there are no checkpoints.
    qint64 intervalNs = 0;
    quint64 everyEvents = 0; ///< If it is set, checkpoints are this many events apart instead.
    quint64 memoryBytes = 0; ///< `memoryBytes` and `diskBytes` count per host. With 0, the default applies.
    quint64 diskBytes = 0;
    QString directory;
    // These apply to DataUse::Alone.
    QString streams[trace::kDataStreams];
    quint64 calls = 0;
    bool ignoreSends = false;
    // These apply to DataUse::Recent.
    qint64 lastNs = 0;
    bool holdsAtNan = false;
    /// These are encoded history::RankSettings. Without them, checkpoints are kept in memory.
    std::string history;
    // These apply to DataUse::Restored.
    QString images;
    quint64 neighbours = 1;

    [[nodiscard]] messages::DataSettings message() const;
};

/// A process's position in the data log.
struct ReplayStatus {
    quint64 calls = 0;
    bool inCall = false;
    // The remaining fields describe a process that replays.
    PastWay way = PastWay::Event;
    /// The process waits for the dropped message whose content position is one less than this.
    quint64 missing = 0;
    trace::PastEnd ended = trace::PastEnd::None;
    QString why; ///< It completes "rank N ...".
    quint64 differsSince = 0;
    /// It says why the process may differ from the live run since that event, and completes "rank N ...".
    QString difference = {};
    quint64 origin = 0; ///< `origin` and `untouched` are as in trace::VerifyControl.
    bool untouched = false;
    QString report = {}; ///< This is the report of the check that has stopped a debug build.

    static ReplayStatus from(const messages::Replay& replay, const messages::Progress& progress);
    /// A sentence about the end of a rank that replays a stored log.
    [[nodiscard]] QString endText(const QString& rank) const;
};

/// The log and the checkpoints that a rank's agent keeps.
struct RewindState {
    std::vector<trace::CheckpointInfo> checkpoints;
    trace::DataLimit limit = trace::DataLimit::None;
    trace::DataLimit refusal = trace::DataLimit::None;
    int diskError = 0;
    QString directory;
    quint64 logBytes = 0;
    quint64 memoryBudget = 0;
    quint64 diskBudget = 0;
    quint64 replayBytes = 0; ///< Past processes, shadows, probes and snapshots take this much.
    QString forkHazard;      ///< It completes "the rank ..." if a shadow takes its checkpoints.
    QString shadowFailure;   ///< It completes "the rank ..." if that shadow has failed.
    ReplayStatus alone;      ///< It describes the end of a rank that replays a stored log.
    quint64 storedCalls = 0; ///< That log has so many calls.

    void update(const messages::LogState& state);
    /// Completes "rank N ...".
    [[nodiscard]] QString explain(trace::DataLimit reason) const;
};

} // namespace stopline::agent

// The debugger's view of the messages about a data log, with Qt's strings.
#pragma once

#include "replay/protocol/messages.h"
#include "tracelib/format/control/checkpoint_info.h"

#include <QString>

namespace stopline::agent {

struct DataConfig {
    DataUse use = DataUse::Off;
    qint64 intervalNs = 0;   ///< shortest time between periodic checkpoints; 0: no checkpoints
    quint64 everyEvents = 0; ///< checkpoints at a fixed distance in events instead
    quint64 memoryBytes = 0; ///< per host, as the next one; 0: the default
    quint64 diskBytes = 0;
    QString directory;
    // Of DataUse::Alone.
    QString streams[trace::kDataStreams];
    quint64 calls = 0;
    bool ignoreSends = false;
    // Of DataUse::Recent.
    qint64 lastNs = 0;
    bool holdsAtNan = false;
    std::string history; ///< encoded history::RankSettings; empty: it keeps checkpoints in memory
    // Of DataUse::Restored.
    QString images;
    quint64 neighbours = 1;

    [[nodiscard]] messages::DataSettings message() const;
};

/// A process's position in the data log.
struct ReplayStatus {
    quint64 calls = 0;
    bool inCall = false;
    // Of a process that replays.
    PastWay way = PastWay::Event;
    quint64 missing = 0; ///< content position + 1 of the dropped message that it waits for
    trace::PastEnd ended = trace::PastEnd::None;
    QString why; ///< completes "rank N ..."
    quint64 differsSince = 0;
    QString difference = {}; ///< why it may differ from the live run since that event; completes "rank N ..."
    quint64 origin = 0;      ///< see trace::VerifyControl, as the next one
    bool untouched = false;
    QString report = {}; ///< of the check that has stopped a debug build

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
    quint64 replayBytes = 0; ///< of past processes, shadows, probes and snapshots
    QString forkHazard;      ///< completes "the rank ..." if a shadow takes its checkpoints
    QString shadowFailure;   ///< the same, if that shadow has failed
    ReplayStatus alone;      ///< the end of a rank that replays a stored log

    void update(const messages::LogState& state);
    /// Completes "rank N ...".
    [[nodiscard]] QString explain(trace::DataLimit reason) const;
};

} // namespace stopline::agent

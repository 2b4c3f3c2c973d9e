#pragma once

#include "replay/model/recording/communicator_log.h"

#include <QObject>

#include <map>

namespace stopline::replay {

struct Core;
class CurrentRecording;
struct LoadedRecording;
class RankTable;
class RecordingOpener;

/// Finds the value log of each rank of the execution on show, which may be in an opened file, in the
/// session's recording, or with the live rank. RecordSystem owns it.
class ValueLogs : public QObject {
  public:
    ValueLogs(Core& core, const CurrentRecording& recording, const RecordingOpener& opener);

    [[nodiscard]] QByteArray of(RankId rank) const;
    /// The file that says how the job has ended. It is null while a job runs. Restored ranks are only a view
    /// of that file.
    [[nodiscard]] const LoadedRecording* endedJob() const;
    /// The log is read again only if it has grown. The reference is valid until the next call.
    [[nodiscard]] const CommunicatorLog& communicators(RankId rank);

  private:
    /// The logs from which the communicators of a rank were read.
    struct Extent {
        qsizetype nameBytes = 0;
        qsizetype handleBytes = 0;
        qint64 pid = 0; ///< Handles are valid only in this process.

        bool operator==(const Extent&) const = default;
    };
    struct Communicators {
        Extent extent;
        CommunicatorLog log;
    };

    const RankTable& m_ranks;
    const CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    std::map<RankId, Communicators> m_communicators;
};

} // namespace stopline::replay

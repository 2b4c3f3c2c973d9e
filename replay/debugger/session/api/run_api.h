#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/files/file_check.h"
#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::agent {
struct Hello;
}

namespace stopline::replay {

struct RecordingFile;

/// How the execution on show was started, and its live processes and files.
class RunApi : public Interface {
  public:
    /// There is no result without a live process. It ignores a past process that plays the rank.
    [[nodiscard]] virtual std::optional<RankView> liveRank(RankId rank) const = 0;
    [[nodiscard]] virtual std::vector<RankView> liveRanks() const = 0;
    /// Null if the rank has had no agent.
    [[nodiscard]] virtual const agent::Hello* helloOf(RankId rank) const = 0;
    [[nodiscard]] virtual bool hasAgent(RankId rank) const = 0;
    /// The ranks start from the images of a flight recorder.
    [[nodiscard]] virtual bool isRestored() const = 0;

    [[nodiscard]] virtual const LaunchSpec& launch() const = 0;
    [[nodiscard]] virtual const QByteArray& typedInput() const = 0;
    /// The file that is shown or that the job replays, or null.
    [[nodiscard]] virtual const RecordingFile* recordingFile() const = 0;
    /// The encoded settings of the job's file store.
    [[nodiscard]] virtual const QByteArray& fileSettings() const = 0;
    /// The paths that the job has changed, as far as this host sees them.
    virtual Task<FileFindings> listOutputs() = 0;
};

} // namespace stopline::replay

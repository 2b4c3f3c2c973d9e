#pragma once

#include "replay/analyses/explain/answer/explanation.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::replay {

/// Describes how a job has ended, or where it stands. That is known without a replay.
struct Ending {
    explain::Symptom kind = explain::Symptom::None; ///< None means that every rank has exited with code 0.
    QString text = {};
    std::optional<RankView> failed = {};
    int signal = 0;               ///< The signal that has stopped or ended that rank.
    bool isOnlyAnnounced = false; ///< It is true if the failed rank's exit code is 0.

    [[nodiscard]] static Ending of(const Implementations& session, const std::vector<Finding>& findings);
};

/// Returns true if a line of this output is an error message, or says that the program aborts.
[[nodiscard]] bool announcesFailure(const QByteArray& output);

[[nodiscard]] inline bool hasFailedInMpi(const RankView& failed) {
    return failed.why == StopWhy::MpiError || (failed.why == StopWhy::Signal && failed.insideMpi);
}

} // namespace stopline::replay

#pragma once

#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Returns the path where `keep-good` keeps the good run of this program. The file need not exist.
[[nodiscard]] QString goodRunPath(const replay::LaunchSpec& launch);
/// Returns a sentence that says how this run has failed or hangs. The result is empty if it has not.
[[nodiscard]] QString
whyRunIsNotGood(replay::Uses<replay::RankApi, replay::FindingApi, replay::RecordingApi> session);
/// Gives a recording a second name that is not in use yet, and returns it.
[[nodiscard]] Result<QString> keepFormerGoodRun(const QString& path);

} // namespace stopline::app

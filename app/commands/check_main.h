// `stopline check`: runs a job with all checks and reports its findings.
#pragma once

#include "app/commands/record_main.h"
#include "replay/analyses/checks/report/report.h"
#include "replay/debugger/job/recorder/private_contents.h"
#include "replay/model/output/output_kind.h"

namespace stopline::app {

/// Returns the exit code: 0 for a clean run, 1 after errors or warnings, and 2 if the check could not run.
int runCheck(const CommandLine& line);
/// Works as runCheck() does for `--memory` and `--threads`, in a session that has no job.
int runMemoryCheck(replay::UsesAll session, const CommandLine& line);

/// Returns what would spoil the check only after its job had ended, or an empty string.
[[nodiscard]] QString whyNoCheck(const CommandLine& line);
/// This callback gets the report while its recording is loaded, and returns the exit code.
using PresentCheck = std::function<int(const replay::CheckReport& report, bool interrupted)>;
/// Works as runCheck() does, but the caller presents the result. `end` is how the job itself has ended.
int checkJob(const CommandLine& line, RunEnd& end, const PresentCheck& present);
/// Says why if it fails. An empty path needs no file.
[[nodiscard]] bool writeReport(const QString& path, const replay::OutputKind& kind,
                               const std::function<QByteArray()>& contents);

/// Names the suppressions that have matched nothing, if there are any.
void reportIdleRules(const QStringList& rules);

} // namespace stopline::app

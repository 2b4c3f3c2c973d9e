// Stopline in the place of a launcher that the command of `--each-job` or `--job` has started.
#pragma once

#include <QStringList>

namespace stopline::app {

/// `words` are the launcher's path and its whole argv. Output and exit code stay those of the job.
int runTrappedLauncher(const QStringList& words);

} // namespace stopline::app

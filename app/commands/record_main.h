// `stopline record`: runs a job without a debugger, writes its recording.
#pragma once

#include "app/cli/command_line.h"

#include <functional>

namespace stopline::replay {
class RecordingJob;
}

namespace stopline::app {

/// Needs a QCoreApplication; the exit code of the program: the job's, 128 + signal where the launcher died of
/// one, 1 where the job ended well and the file could not be written, 2 where it could not be started.
int runRecord(const CommandLine& line);
using PrepareJob = std::function<void(replay::RecordingJob&)>;
/// The same for one run, which `prepare` may change before it starts.
int recordOnce(const CommandLine& line, const PrepareJob& prepare);

/// Prints a line of ours to standard error.
void say(const QString& text);

} // namespace stopline::app

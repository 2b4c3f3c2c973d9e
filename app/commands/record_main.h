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

/// How one run ended.
struct RunEnd {
    int code = 1;
    bool hung = false;
    bool interrupted = false; ///< by a signal to us
    bool started = false;
    bool recorded = false; ///< a rank has called MPI
    bool unknownMpi = false; ///< a rank may have called MPI unseen
    bool ranPlain = false; ///< under --each-job, a rank has run without Stopline
    bool saved = false;    ///< the flight recorder has stored an image
    QString failure;
};

/// runRecord() without --until-fail.
RunEnd recordJob(const CommandLine& line);

/// Records one run, which `prepare` may change before it starts.
RunEnd runOnce(const CommandLine& line, const QString& file, quint64 jitter, const PrepareJob& prepare = {});

/// Gives a finished recording its final name, and says what became of an earlier one, or why it failed.
[[nodiscard]] bool nameRecording(const QString& from, const QString& to);

/// From now on signals go to the launcher. While `owner` lives, `handle` is called for those that end a job.
void onInterrupt(QObject* owner, const std::function<void(int signal)>& handle);

/// Prints a line of ours to standard error.
void say(const QString& text);
/// From now on say() passes its lines to `take`, and leaves the job's streams alone.
void divertMessages(std::function<void(const QString&)> take);

} // namespace stopline::app

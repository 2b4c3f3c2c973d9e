// The state of a rank as plain values, and the commands that change it.
#pragma once

#include "replay/model/timeline/place.h"

#include <QChar>
#include <QString>
#include <QVector>

#include <memory>

namespace stopline::verify {
struct Verdict;
}

namespace stopline::replay {

enum class RankPhase {
    NotStarted,
    Starting, ///< The process exists, and gdb has not joined yet.
    Running,  ///< It runs in user code or in MPI.
    Holding,  ///< It waits for the others at its threshold, and keeps MPI progressing.
    Stopped,  ///< gdb has stopped it; see StopWhy.
    Exited,
    Failed, ///< Its gdb or its agent does not work. `detail` has the cause and the remedy.
    Lost,   ///< The connection to its agent has ended.
};

enum class StopWhy {
    None,
    Paused,
    Breakpoint,
    Watchpoint,
    Step,
    Signal,
    Stopline,
    RolledBack,
    Forwarded,
    Start,
    Abort,
    MpiError,
    ExitNoFinalize,
    Departure
};

struct SourceLocation {
    QString file; ///< The path is absolute where it is known.
    int line = 0; ///< It is 0 if the line is unknown.
    QString function;
    QString module;                   ///< For a call without a line, this names its library or program.
    bool approximate = false;         ///< It is true if the line of a call is a guess, or one of several.
    std::vector<int> otherLines = {}; ///< The compiler has merged their calls with this one.
    [[nodiscard]] bool known() const { return line > 0; }
};

/// Everything that is shown of a rank. It is a copy, so it does not change with the rank.
struct RankView {
    RankId rank{0};
    RankPhase phase = RankPhase::NotStarted;
    StopWhy why = StopWhy::None;
    QString detail; ///< It is a text such as "SIGSEGV, Segmentation fault" or "exit code 3", or an error.
    Place place;    ///< For a running rank, this is its place at the last look.
    bool insideMpi = false;
    /// It names the call that the rank is in or before, such as "MPI_Recv". Otherwise it is empty.
    QString callName;
    /// This is the user's frame. It comes from the trace while the rank is inside MPI and not unwound.
    SourceLocation location;
    int userFrame = -1; ///< This is FrameId::number() of the user's innermost frame, or -1 if it is unknown.
    int thread = 1;     ///< This is gdb's number of the thread that is inspected and stepped.
    qint64 pid = 0;
    qint64 gdbPid = 0;
    int exitCode = -1; ///< It is valid if the rank has exited without a signal.
    int exitSignal = 0;
    bool untraced = false; ///< The rank is attached or a core file, so `place` means nothing.
    /// The rank still lived when its job was ended, so it has not caused `exitSignal`.
    bool endedWithJob = false;
    bool silent = false;     ///< Its gdb or its agent has owed an answer for some seconds.
    QString host{};          ///< It is empty for the debugger's own host.
    bool past = false;       ///< A past process plays the rank, and the live one waits.
    bool deadlocked = false; ///< The rank runs inside a call that cannot return.
    /// It says why a past process may differ from the live run, and completes "rank N ...".
    QString difference{};
    EventIndex differsSince{0};
    /// It judges what a past process has replayed; see verdicts.h.
    std::shared_ptr<const verify::Verdict> verdict{};
    int build = 0;        ///< This is the debug build that a past process runs, or 0 for the job's program.
    QString signalName{}; ///< The signal that has stopped the rank, such as "SIGSEGV". Empty at other stops.
};

/// The fields of a RankView that need neither a text nor the timeline. A pass over all ranks of a large job
/// should read these if they suffice.
struct RankBrief {
    RankPhase phase = RankPhase::NotStarted;
    StopWhy why = StopWhy::None;
    Place place;
    bool insideMpi = false;
    int thread = 1;
    qint64 pid = 0;
    qint64 gdbPid = 0;
    int exitSignal = 0;
    bool silent = false;
    bool past = false;

    [[nodiscard]] static RankBrief of(const RankView& view) {
        return {.phase = view.phase,
                .why = view.why,
                .place = view.place,
                .insideMpi = view.insideMpi,
                .thread = view.thread,
                .pid = view.pid,
                .gdbPid = view.gdbPid,
                .exitSignal = view.exitSignal,
                .silent = view.silent,
                .past = view.past};
    }
};

/// Returns a text such as "stopped at breakpoint", "running", "waiting in MPI" or "exited with code 1".
[[nodiscard]] QString stateText(const RankView& view);
/// "may differ from the live run since event 7: it sends ..."; empty if no difference has been seen.
[[nodiscard]] QString differenceText(const RankView& view);

/// "rank 3", "ranks 0-3,7".
[[nodiscard]] QString rankListText(const QVector<RankId>& ranks);

enum class Verb {
    Run,
    Continue,
    Pause,
    StepOver,
    StepInto,
    StepOut,
    RunTo,
    Kill,
    Restart,
    Replay,
    Go,
    Undo,
    Redo,
    Rollback,
    Forward,
    Present,
    ReverseStep,
    ReverseNext,
    ReverseFinish,
    ReverseContinue,
    Origin,
    Values,
    When,
    GoToOutput,
    FirstNan
};
[[nodiscard]] QString verbName(Verb verb); ///< "Continue", "Step over", …

/// Returns true if a signal, an abort, an MPI error or an exit without MPI_Finalize has stopped the rank.
[[nodiscard]] bool stoppedByFailure(const RankView& view);
/// "rows.c:12"; empty if the line is unknown.
[[nodiscard]] QString lineText(const SourceLocation& location);

} // namespace stopline::replay

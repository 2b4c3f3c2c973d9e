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
    Starting, ///< process made, gdb not joined yet
    Running,  ///< user code or MPI
    Holding,  ///< at its threshold, keeps MPI progressing, waits for the others
    Stopped,  ///< by gdb; see StopWhy
    Exited,
    Failed, ///< its gdb or agent could not be made to work; `detail` says what and the remedy
    Lost,   ///< the connection to its agent ended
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
    QString file; ///< absolute where known
    int line = 0; ///< 0: unknown
    QString function;
    QString module; ///< of a call without a line: name of the library or program that it is in
    [[nodiscard]] bool known() const { return line > 0; }
};

/// All that is shown of a rank. A copy: valid as long as you keep it.
struct RankView {
    RankId rank{0};
    RankPhase phase = RankPhase::NotStarted;
    StopWhy why = StopWhy::None;
    QString detail; ///< "SIGSEGV, Segmentation fault", "exit code 3", an error text
    Place place;    ///< last known; while running as of the last look
    bool insideMpi = false;
    QString callName;        ///< "MPI_Recv" when inside or before a call, else empty
    SourceLocation location; ///< user's frame; from the trace while it is inside MPI and not unwound
    int userFrame = -1;      ///< FrameId::number() of the user's innermost frame; -1 unknown
    int thread = 1;          ///< gdb's number of the thread that is inspected and stepped
    qint64 pid = 0;
    qint64 gdbPid = 0;
    int exitCode = -1; ///< valid when Exited and not signalled
    int exitSignal = 0;
    bool untraced = false;     ///< attached, or a core file: `place` means nothing
    bool endedWithJob = false; ///< exitSignal is no doing of its own: it still lived when its job was ended
    bool silent = false;       ///< its gdb or its agent owes an answer for some seconds
    QString host{};            ///< empty: the debugger's own
    bool past = false;         ///< a past process plays the rank, and the live one waits
    bool deadlocked = false;   ///< it runs, inside a call that cannot return
    QString difference{};      ///< why a past process may differ from the live run; completes "rank N ..."
    EventIndex differsSince{0};
    std::shared_ptr<const verify::Verdict> verdict{}; ///< on what a past process has replayed; see verdicts.h
    int build = 0;        ///< the number of the debug build that a past process runs; 0: the job's program
    QString signalName{}; ///< The signal that has stopped the rank, such as "SIGSEGV". Empty at other stops.
};

/// "stopped at breakpoint", "running", "waiting in MPI", "exited with code 1", … (conventions section 5.3)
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

/// Stopped by a signal, an abort, an MPI error or an exit without MPI_Finalize.
[[nodiscard]] bool stoppedByFailure(const RankView& view);
/// "rows.c:12"; empty if the line is unknown.
[[nodiscard]] QString lineText(const SourceLocation& location);

} // namespace stopline::replay

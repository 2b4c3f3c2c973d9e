// One incarnation of one rank: its agent, its gdb, and the state machine that joins them.
#pragma once

#include "gdbmi/base/tasks/object_list.h"
#include "replay/debugger/link/agent_link.h"
#include "replay/debugger/job/frames/frame_id.h"
#include "replay/debugger/job/rank_view.h"
#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "replay/protocol/mark.h"
#endif

#include <QElapsedTimer>
#include <QObject>
#include <QString>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

namespace stopline::replay {

class AgentTracer;
class OverdueGdb;
class DeferredGdb;
class FinalStop;
class OwnBreakpoints;
class Peeker;
class RankDebugBuild;
class RankPause;
class RankStepper;
class RankTable;
class SeekClient;
class StatementFrames;
class WrapperExit;

using seek::Mark;

/// Where a rank is to be brought.
struct Target {
    Place place;
    Mark mark; ///< where it is after that event
    StopWhy why = StopWhy::Stopline; ///< why it stood there, to be shown again
    quint64 stop = 0;   ///< names the stop, and the checkpoint taken when the rank left it; 0: none
    bool alone = false; ///< part of a cut that only past processes can hold, because it need not be closed
    /// The mark of one stop gains facts over time, so the stop's number stands for it.
    [[nodiscard]] bool operator==(const Target& other) const;
};

/// For Target::stop.
[[nodiscard]] quint64 newStopNumber();

/// What becomes of that which a rank that is killed did since it was last looked at.
enum class LastSteps {
    Read,  ///< it is read, before the rank has ended()
    Leave, ///< it is not: nobody wants it
};

/// Runs the rank through its life. Every signal comes from the event loop. Phases change only in setPhase(), which
/// logs a change that the table of legal ones does not hold.
class RankProcess : public QObject {
    Q_OBJECT
  public:
    /// Takes ownership of the link.
    RankProcess(RankId rank, agent::AgentLink* link, const agent::RankConfig& config, QObject* parent);
    ~RankProcess() override;

    [[nodiscard]] RankId rank() const { return m_rank; }
    [[nodiscard]] const RankView& view() const { return m_view; }
    [[nodiscard]] agent::AgentLink* link() const { return m_link; }
    [[nodiscard]] mi::GdbSession* gdb() const { return m_gdb; }
    /// Also if gdb is deferred, because it then joins for the first request.
    [[nodiscard]] bool attached() const { return m_attached || gdbDeferred(); }
    [[nodiscard]] bool gdbDeferred() const { return m_deferred != nullptr; }
    /// Null unless its gdb is deferred.
    [[nodiscard]] DeferredGdb* deferredGdb() const { return m_deferred.get(); }
    /// Its gdb is deferred, and nobody has asked for it.
    [[nodiscard]] bool lacksGdb() const;
    /// Null unless this is a live process that was started without gdb.
    [[nodiscard]] const AgentTracer* tracer() const { return m_tracer; }
    /// The agent controls this live process, or is handing it to gdb.
    [[nodiscard]] bool tracedByAgent() const;
    [[nodiscard]] bool ended() const { return m_view.phase == RankPhase::Exited || m_view.phase == RankPhase::Lost; }
    /// It is over, and what it did last is being read: it has not ended() yet, and will have in seconds at most.
    [[nodiscard]] bool settling() const { return m_settling > 0; }
    [[nodiscard]] bool stopped() const { return m_view.phase == RankPhase::Stopped; }
    /// It has ended, is being killed, or has lost its agent. A failure of its gdb is then no news.
    [[nodiscard]] bool leaving() const { return ended() || m_killing || !m_link->connected(); }
    /// It is a restored final state that has not run on.
    [[nodiscard]] bool isFinalState() const;
    [[nodiscard]] StatementFrames& statements() const;
    // The next three are created at their first use, and end with this process.
    /// Only for a live process.
    [[nodiscard]] SeekClient& seeker();
    /// Only for a live process.
    [[nodiscard]] RankDebugBuild& debugBuild();
    /// The rank must have a live process in `ranks`.
    [[nodiscard]] Peeker& peeker(const RankTable& ranks);
    /// Only for a live process, whose link also carries the peeks of its past ones. Each rank counts from one,
    /// because the relays merge requests that have equal numbers.
    [[nodiscard]] quint64 nextPeekNumber() { return ++m_peekCount; }
    [[nodiscard]] int thread() const { return m_thread; }
    [[nodiscard]] quint64 stopAddress() const { return m_stopAddress; }
    /// The facts of the present stop that need no request to gdb. The lines are known once the stack has been read.
    [[nodiscard]] seek::Stop observedStop() const {
        return {.pc = m_stopAddress, .thread = m_stoppedThread, .python = m_pythonLine, .line = m_view.location.line};
    }
    /// Why the Python frames could not be read at this stop; empty if they could.
    [[nodiscard]] const QString& pythonProblem() const { return m_pythonProblem; }
    void setPythonStop(seek::PythonLine line, const QString& problem) {
        m_pythonLine = std::move(line);
        m_pythonProblem = problem;
    }
    [[nodiscard]] const mi::StopEvent& lastStop() const { return m_lastStop; }
    /// The rank is inside a traced call or holds, as its mapping said when it was last read.
    [[nodiscard]] bool insideCall() const { return m_insideCall; }

    /// Leaves a rank that has joined where it waits: shown as stopped before main.
    void keep();
    /// Lets a rank that has joined and waits run to the start of the program's main. `otherwise` is called instead where
    /// there is no main to be found; without it, one that a library may yet bring is waited for.
    void runToMain(const std::function<void()>& otherwise = {});
    /// Lets a rank that has joined and waits (or is stopped) run at full speed.
    void letGo();
    /// One user-level step. From inside MPI or a stopline the call is finished first.
    void step(Verb how);
    /// One instruction of the program. From inside a library, whose code a replay does not repeat, it finishes the call.
    void stepInstruction(Verb how);
    /// Runs until this temporary breakpoint of its gdb's, or any other stop.
    void runTo(int breakpoint);
    /// Stops the rank, also when it is not joined yet (it is joined where it is).
    void pause();
    /// Does `work` while the rank is stopped: at once if it is, else by a stop that nobody sees. `work` must call its
    /// argument when done. Ranks without gdb are joined first or, if they have ended, skipped.
    void whileStopped(std::function<void(std::function<void()>)> work);
    /// Lets an arrived rank into the stop function.
    void release();
    /// Ends the rank and its gdb. With Read it has ended() once its last steps are in its history; the agent serves until it is
    /// told to finish. Safe to call again with Leave.
    void kill(LastSteps last);
    /// Brings place and counters of view() up to date from the mapping without stopping the rank.
    void look(std::function<void()> then);
    /// The same, but nobody is told that there is something to read: whoever asks reads by himself. False: the rank has
    /// gone.
    void fetch(std::function<void(bool)> then);

    /// Takes in what link()->image() has got, and calls back when all of it has been, at once or later; it may be that the rank
    /// is no more by then. Only then is the rank told to have stopped or ended.
    using Taker = std::function<void(std::function<void()>)>;
    void setTaker(Taker taker) { m_taker = std::move(taker); }

    /// Source location of the last event's call site; set by the session, which knows the symbols.
    void setLocation(const SourceLocation& location, FrameId userFrame);
    /// What is shown as the reason of the present stop; for a rank brought back to an earlier one.
    void setWhy(StopWhy why);
    /// Adds to the reason of the present stop.
    void setDetail(const QString& detail);
    /// Makes `thread` the one that is inspected and stepped, until the next stop.
    void selectThread(int thread);
    /// Says of a rank that has been joined, and that nobody has let go or kept yet, that others have not come.
    void waitForOthers();

    /// Call it before a command resumes the rank from `stop`.
    void markStop(const Target& stop);
    [[nodiscard]] bool pausing() const;
    /// This is a past process on its way to `place`.
    void becomePast(const Place& place, int build = 0);
    /// This past process counts as stopped once it holds at its event. gdb joins it when somebody needs that.
    void deferGdb(const QVector<mi::Library>& libraries);
    /// Calls `then` when gdb has joined and has the user's breakpoints; at once unless gdb was deferred.
    void awaitGdb(std::function<void()> then);
    /// A past process never waits in MPI. It holds at the begin of the call instead.
    void showInsideCall();
    void setVerdict(std::shared_ptr<const verify::Verdict> verdict) {
        m_view.verdict = std::move(verdict);
        emit phaseChanged();
    }
    /// Hides a stop that is not the end of the user's command.
    void showRunning() { setPhase(RankPhase::Running); }
    /// Completes the step that `other` began; both are in the same MPI call.
    void finishStepOf(const RankProcess& other, Verb how);
    /// For a later finishStepOf(*this), when `other` is gone.
    void inheritStep(const RankProcess& other);
    /// Those that are loaded, or were at the exit.
    [[nodiscard]] QVector<mi::Library> libraries() const { return m_lastLibraries.isEmpty() ? m_gdb->libraries() : m_lastLibraries; }

  signals:
    void phaseChanged();
    void joined();   ///< gdb is attached, the rank waits at its gate: letGo() or keep()
    void arrived();  ///< at its threshold, held
    void stoppedNow(); ///< a stop that the user sees
    void ended_();     ///< exited, killed or lost
    /// It has replaced its program by exec; `recorded` when it had called MPI before: nothing more will be recorded.
    void programReplaced(const QString& path, bool recorded);
    void rejoined();   ///< the new program's libraries are there; it goes on by itself
    void fault(const QString& text, const QString& remedy);
    void fellSilent(bool agentAnswers); ///< A pause has had no answer. That lasts as long as RankView::silent.
    void gdbSlow(const QString& why); ///< it may still answer
    void warning(const QString& text, const QString& remedy);
    void gdbLost(); ///< the rank has survived its gdb, which gdb() still returns
    /// gdb() is a new one, without breakpoints. If attached(), it takes requests at once; otherwise joined() follows.
    void gdbReplaced();

  private:
    /// While a new gdb takes the rank over from one that has died.
    struct Takeover {
        QString loss; ///< how that one died; empty if the agent has traced the rank
        bool wasRunning = false;
    };

    void startGdb(const QString& name);
    void onExited(const mi::StopEvent& event);
    void onGdbDied(const QString& why);
    void replaceGdb();
    void takeOver();
    void finishTakeover(int stoppedThread);
    void continueAfterTakeover();
    /// Reports a stop for which gdb has sent no record.
    void stopHere(mi::StopEvent event);
    void useTracer();
    void finishHandover();
    void resumeByAgent();
    void tryJoin();
    void finishJoining();
    void onAttached();
    void arriveWithoutGdb();
    void endDeferral();
    void onStatus(const agent::RankStatus& before, const agent::RankStatus& now);
    void onStopped(const mi::StopEvent& event);
    void onResumeFailed(const QString& why);
    void readTrace(bool pulled, std::function<void()> then);
    void classify(const mi::StopEvent& event);
    void onExec(const QString& path);
    void rejoin();
    void reportSilence(bool agentAnswers);
    void afterStop();
    void takePlace();
    void setPhase(RankPhase phase, StopWhy why = StopWhy::None, const QString& detail = {}, const QString& signalName = {});
    void resume(mi::Resume how, int frame = -1);
    void settleEnd();
    void readLast(std::function<void()> then);
    void setSilent(bool silent);
    void stopByAgent();
    void endOf(int waitStatus);
    void setEndedWithJob();

    RankId m_rank;
    agent::AgentLink* m_link;
    mi::GdbSession* m_gdb = nullptr;
    ObjectList<mi::GdbSession> m_gdbs; ///< The present gdb and the dead ones.
    SeekClient* m_seeker = nullptr;
    RankDebugBuild* m_debugBuild = nullptr;
    Peeker* m_peeker = nullptr;
    quint64 m_peekCount = 0;
    std::unique_ptr<DeferredGdb> m_deferred;
    AgentTracer* m_tracer = nullptr;
    FinalStop* m_finalStop = nullptr;
    std::unique_ptr<RankPause> m_pause;
    std::unique_ptr<RankStepper> m_stepper;
    std::unique_ptr<WrapperExit> m_wrapperExit;
    std::unique_ptr<OwnBreakpoints> m_breakpoints;
    std::optional<Takeover> m_takeover;
    int m_gdbLosses = 0; ///< since the rank was last stopped under a working gdb
    OverdueGdb* m_overdue = nullptr;
    bool m_gdbRuns = false; ///< the last state of a living gdb
    RankView m_view;
    mi::StopEvent m_lastStop;
    QVector<mi::Library> m_lastLibraries;
    bool m_gdbReady = false;
    bool m_attaching = false;
    bool m_attached = false;
    bool m_waiting = false;     ///< joined, not let go yet
    bool m_joinWanted = false;  ///< pause or work asked for before there was a gate
    bool m_insideCall = false;
    bool m_rejoinWanted = false; ///< after an exec: its new program may come to the gate again
    int m_thread = 1;
    quint64 m_stopAddress = 0;
    seek::ThreadId m_stoppedThread;
    seek::PythonLine m_pythonLine;
    QString m_pythonProblem;
    Taker m_taker;
    mi::Resume m_lastResume = mi::Resume::Continue;
    int m_lastFrame = -1;
    bool m_killing = false;
    LastSteps m_lastSteps = LastSteps::Read;
    int m_settling = 0; ///< reads of what it did last that are under way
};

} // namespace stopline::replay

// The life of one rank as its agent sees it: the loop between window, gdb, rank and launcher.
#pragma once

#include "replay/agent/connection/agent_connection.h"
#include "replay/agent/connection/reconnection.h"
#include "replay/agent/live/excerpt_service.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/agent_mapping.h"
#include "replay/agent/live/agent_modules.h"
#include "replay/agent/live/agent_spawn.h"
#include "replay/protocol/host/descriptor_service.h"
#include "replay/agent/plans/mpi_segments.h"
#include "replay/protocol/host/signal_witness.h"
#include "replay/agent/live/rank_holds.h"
#include "replay/agent/live/stuck_gdb.h"
#include "replay/agent/seekers/peek_service.h"
#include "replay/agent/past/rewind_service.h"
#include "replay/protocol/commands.h"
#include "tracelib/reader/trace_surveyor.h"

#include <csignal>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace stopline::agent {

/// Why the agent leaves its loop.
enum class Leaving {
    No,
    Finished,     ///< the window has seen the rank's end
    WindowGone,   ///< the connection has ended; under a recorder, the recorder itself
    LauncherGone, ///< mpirun or its daemon has died
    Terminated,   ///< a signal asks to
};

struct SessionSetup {
    bool remote = false; ///< the debugger cannot read this host's /proc
    int rank = 0;
    pid_t launcher = 0;    ///< our parent at the start
    int signalFd = -1;     ///< all signals except faults
    sigset_t signalMask{}; ///< as the launcher gave it, for rank and gdb
    std::vector<std::string> arguments;
    std::string order;  ///< log that the rank is to follow; empty: none
    std::string values; ///< log that the rank is to be given; empty: none
    std::string fileStore; ///< its directory; empty: none
    std::function<void()> publishFiles; ///< those of this host alone, once the rank has ended
    std::string spawned; ///< who has spawned the rank, for trace::kSpawnedVariable; empty: the launcher has started it
    std::unique_ptr<Reconnection> reconnection; ///< null under a debugger
};

/// One rank, its gdb and its mapping. run() returns the agent's exit code.
class Session {
  public:
    Session(Connection& window, SessionSetup setup);
    ~Session();
    Session(const Session&) = delete;
    Session& operator=(const Session&) = delete;

    [[nodiscard]] int run(const messages::Config& config);
    [[nodiscard]] bool hasStartedRank() const { return m_child > 0; }

  private:
    [[nodiscard]] std::optional<FaultText> start(const messages::Config& config, int& exitCode);
    [[nodiscard]] std::optional<FaultText> startRestored(const messages::Config& config);
    void loop();
    [[nodiscard]] int leave();
    [[nodiscard]] bool launcherGone() const;
    [[nodiscard]] int timeoutMs() const;

    void readSignals();
    void readWindow();
    void obey(const Command& command);
    void obeySaver(const Command& command);
    void obeyWithoutGdb(std::string_view data);
    void onTracerReport(TracerReport report);
    void abandonTracing();
    void toGdb(std::string_view bytes);
    void passToGdb(std::string_view bytes);
    void flushGdb();
    void readGdb();
    void readGdbErrors();
    bool readOutput(OutputPipe& output);
    void drainOutputs(int milliseconds);

    void watchMpiProcess(); ///< when MPI runs in another process than the child
    /// No process has called MPI_Init, and the child may be a wrapper script that has yet to start the rank.
    [[nodiscard]] bool provisional() const;
    void forgetMpiProcess();
    void admitNextProcess();
    /// True if a watched gdb had stopped for a signal.
    bool reapChildren();
    void checkRank();
    void gdbEnded(int status);
    void restartGdb(bool resumeRank);
    [[nodiscard]] bool childEnded() const;
    /// The rank has ended, but a launcher would still wait for other processes of the program.
    [[nodiscard]] bool backgroundRuns() const;
    void reportBackground();
    void stopRank();
    void killRank();
    void killAll();
    void retire();
    void serveUntilFinished();
    void tellModules(const std::string& modules);
    void killGdb();
    void lookAtMapping(std::int64_t now);
    void sendState(Report report = Report::Exact);
    void fault(const FaultText& fault);

    // Recording without gdb (agent_session_record.cpp).
    [[nodiscard]] std::optional<FaultText> startRecorded(RankStart start, int& exitCode);
    void passOn(int signal);
    void sendModules();
    void letThroughGate();
    void surviveOwnFaults();
    void followRecorder();
    void tellRankSize();
    void sendSurvey(std::string_view body);

    [[nodiscard]] pid_t rankPid() const;
    [[nodiscard]] bool outputsOpen() const;
    void startStateThread();

    Connection& m_window;
    SessionSetup m_setup;
    messages::Config m_config;
    MpiSegments m_segments;
    DescriptorService m_descriptors;
    Mapping m_mapping;
    HoldClock m_hold{m_mapping};
    ExcerptService m_excerpts{m_mapping};
    std::unique_ptr<RewindService> m_rewind; ///< null without a data log
    Leaving m_leaving = Leaving::No;

    // Recording without gdb.
    bool m_record = false;
    Reconnection::State m_link = Reconnection::State::Connected;
    bool m_recorderAwaited = true; ///< the rank's end waits for the command finish
    RankHolds m_holds;
    std::uint64_t m_toldBytes = 0; ///< of the rank's private memory
    std::int64_t m_nextSizeLook = 0;
    std::optional<SignalWitness> m_witness;
    std::optional<trace::TraceSurveyor> m_surveyor;
    ModuleReader m_modules;
    std::string m_modulesTold;
    bool m_gateOpened = false;
    std::int64_t m_gateSoon = 0; ///< until then the rank may come to its gate before anybody waits for its state
    std::uint64_t m_modulesLength = 0; ///< of the dictionary when the modules were read last

    // The rank.
    pid_t m_child = -1;
    int m_childFd = -1; ///< pidfd
    bool m_childReaped = false;
    int m_childStatus = -1;
    pid_t m_mpiPid = 0; ///< the process that uses MPI, where it is not the child; 0: it is
    int m_mpiFd = -1;
    int m_mpiStatus = -1; ///< wait status, where it has become a child of the agent
    pid_t m_formerPid = 0; ///< the last MPI process that turned out not to be the rank
    int m_formerCount = 0;
    bool m_mpiFdReadable = false;
    bool m_childFdReadable = false;
    bool m_rankEnded = false; ///< noticed
    bool m_endTold = false;   ///< in a State frame
    bool m_endedWithJob = false; ///< it lived when the launcher had its agent end
    std::int64_t m_endTime = 0;
    int m_rankStatus = -1;
    std::int64_t m_recheckUntil = 0; ///< something hints at the rank's end: look often until then
    std::int64_t m_lastCheck = 0;
    std::uint64_t m_checkedEvent = 0; ///< The rank had recorded this many events at m_lastCheck.
    std::vector<OutputPipe> m_outputs;
    bool m_finish = false;
    bool m_retireAsked = false;
    bool m_retired = false;
    bool m_killAsked = false;
    bool m_backgroundTold = false;

    // Until a deferred gdb starts.
    RankTracer m_tracer{[this](TracerReport report) { onTracerReport(std::move(report)); }};
    PeekService m_peeks{m_window, m_tracer};
    bool m_gdbDeferred = false;
    pid_t m_abandoned = 0; ///< a traced process that has turned out not to be the rank

    // gdb.
    std::string m_gdbProgram;
    GdbProcess m_gdb;
    std::string m_gdbQueue;
    std::string m_gdbPartial; ///< of a command line
    std::string m_gdbReplay;  ///< everything sent so far, until gdb attaches
    std::string m_gdbErrors;  ///< the end of what it wrote to stderr
    LineSplitter m_gdbLines;
    bool m_replayPossible = true;
    bool m_gdbRestarted = false;
    bool m_attachAsked = false;
    bool m_exitAsked = false;
    bool m_gdbOutdated = false; ///< it is ended, or has been, because another process takes the rank's place
    std::string m_gdbLoss;      ///< how the last one died, while the rescued rank waits for a new one
    StuckGdb m_stuckGdb;

    int m_stateEvent = -1;      ///< eventfd of the thread that waits for the mapping's state
    std::string m_lastState;    ///< what was told last, without the progress
    std::string m_lastProgress; ///< event number and the like
    std::int64_t m_lastStateTime = 0;
    std::int64_t m_lastLook = 0; ///< at all of the mapping
    bool m_overwrittenTold = false;
    bool m_loneWorldTold = false;
};

} // namespace stopline::agent

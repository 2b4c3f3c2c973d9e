#pragma once

#include "gdbmi/base/process/wait_status.h"
#include "gdbmi/base/processor/registers.h"
#include "replay/protocol/tracer_protocol.h"

#include <functional>
#include <map>
#include <set>

namespace stopline::agent {

/// Traces a live rank until it gets its gdb. Like gdb, it stops all threads or none. Its only breakpoint is
/// the library's stop function. The agent's Session owns it, and passes it the results of waitpid.
class RankTracer {
  public:
    using Reporter = std::function<void(TracerReport)>;
    explicit RankTracer(Reporter reporter) : m_report(std::move(reporter)) {}

    /// Reports Seized, or Released if the system forbids tracing.
    void seize(pid_t process, std::uint64_t stopFunction);
    /// Sets the breakpoint again after an exec.
    void watchStopFunction(std::uint64_t address);
    /// Does nothing if the rank is stopped. The report names `thread`, or else the main thread.
    void pause(pid_t thread);
    void resume();
    /// Resumes the rank, and reports a pause when the thread of the last report reaches `address`.
    void runTo(std::uint64_t address);
    /// Ends the tracing, and reports Released. A traced process is left stopped as by SIGSTOP.
    void release();

    /// Takes a status from waitpid. A stop must be that of a thread or child of the rank.
    void notice(pid_t task, int status);

    /// 0 before seize() and after the release.
    [[nodiscard]] pid_t process() const { return m_process; }
    /// Returns the registers of the thread in the last report, or nothing while the rank runs.
    [[nodiscard]] std::optional<processor::Registers> registers() const;

  private:
    using Kind = TracerReport::Kind;
    enum class State : std::uint8_t { Running, Stopping, Stopped };
    struct Thread {
        bool stopped = false;
        int signal = 0; ///< The signal to deliver when the thread goes on.
    };

    void onStop(pid_t thread, process::WaitStatus stop);
    void onSignal(pid_t thread, int signal);
    void onBirth(pid_t task);
    [[nodiscard]] bool isBehindBreakpoint(pid_t thread) const;
    [[nodiscard]] bool isAtDestination(pid_t thread) const;
    void setBreakpoint(pid_t task, bool inserted) const;
    void stopAll(Kind reason, pid_t thread);
    void reportIfStopped();
    void detach();
    [[nodiscard]] std::vector<std::string> changedLibraries(pid_t thread);

    Reporter m_report;
    pid_t m_process = 0;
    std::map<pid_t, Thread> m_threads;
    /// A new task and its creator report in any order. These have had one of the two reports.
    std::set<pid_t> m_halfBorn;
    State m_state = State::Running;
    Kind m_reason = Kind::Paused;
    pid_t m_reported = 0;
    std::uint64_t m_breakpoint = 0; ///< The address is zero if there is no breakpoint.
    std::string m_original;         ///< The code under the breakpoint.
    std::vector<std::string> m_libraries;
    struct Destination {
        pid_t thread = 0;
        std::uint64_t address = 0;
    };
    std::optional<Destination> m_destination; ///< It is set from runTo() until the next stop.
};

} // namespace stopline::agent

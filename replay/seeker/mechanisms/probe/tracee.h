#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/seeker/mechanisms/probe/detour_view.h"
#include "replay/seeker/mechanisms/probe/hit_filter.h"

#include <functional>
#include <map>
#include <optional>
#include <set>

namespace stopline::seek {

/// Why a tracee has stopped.
struct Trap {
    enum class Kind : std::uint8_t {
        Arrival,   ///< it has executed at least one instruction, and none at its present address yet
        Library,   ///< at a breakpoint instruction of its own
        CallEntry, ///< This and CallExit are stops at a system call.
        CallExit,
        Failure,     ///< at a fatal signal, or about to exit
        OtherThread, ///< has hit the triggers in `written`, and waits; the followed thread still runs
        Exception,   ///< at an instruction that raises one of Resumption::exceptions
        Followed,    ///< the thread of Resumption::follow is followed now
    };
    Kind kind = Kind::Arrival;
    Address pc = 0;
    std::vector<Trigger> written = {};
    std::uint64_t counted = 0;                           ///< counted or filtered occurrences before this stop
    Address thread = 0;                                  ///< the pointer of the other thread
    std::map<Address, std::uint64_t> othersCounted = {}; ///< earlier filtered hits, by thread pointer
    std::uint64_t countedBeside = 0;                     ///< in an unknown order with `counted`
};

struct Resumption {
    std::vector<Trigger> hardware = {}; ///< for the debug registers
    bool systemCalls = false;
    /// May pass up to `count` times without a stop.
    std::optional<Hop> counted = {};
    Address othersCode = 0; ///< a breakpoint for the other threads, which also get the watchpoints
    Address follow = 0;     ///< the pointer of the thread to follow, as soon as it exists
    bool awaitsEnd = false; ///< the crash or library trap of any thread is the destination
    bool anyThread = false; ///< each thread that traps or crashes is followed at once, until it exits
    bool oneInstruction = false;
    std::uint32_t exceptions = 0;       ///< floating-point ones that stop the followed thread
    std::uint32_t othersExceptions = 0; ///< they are reported as Trap::Kind::OtherThread, without triggers
    /// Is preferred to `counted`, if the followed thread stands at its site.
    std::optional<FilteredHits> filtered = {};
    bool staysInThread = false;             ///< it needs no other thread that has crashed or trapped
    bool passesCrashes = false;             ///< those of other threads, which may belong to a later segment
    std::vector<Trigger> othersWrites = {}; ///< further watchpoints, which the followed thread does not get
    /// If it is set, the trap of another thread is left for the next run. The followed thread then stops at
    /// the next address that this accepts.
    std::function<bool(Address)> yieldsAt = {};
};

/// A process under ptrace. One thread, at first the main one, is followed and stops for the caller. A thread
/// that crashes or traps in the library becomes that thread. A Probe owns it. Only the thread that has
/// created it may use it, because that thread is the tracer.
class Tracee {
  public:
    /// The process goes on running until run(). `tick` is called while waiting, and may throw.
    Tracee(int pid, FilterWriter writeFilter, std::function<void()> tick);
    /// Kills the process.
    ~Tracee();
    Tracee(const Tracee&) = delete;
    Tracee& operator=(const Tracee&) = delete;

    Trap run(const Resumption& how);
    /// During run(), `serve` gets each thread that stops by SIGSTOP. It returns true if the others rest.
    void setRestServer(std::function<bool(int thread)> serve) { m_serveRest = std::move(serve); }
    /// Other threads then wait at a patch, so it need not be removed. That ends once the followed one seems
    /// to wait for them.
    void parkOthersAtPatches() { m_parks = true; }
    /// If the followed worker is exiting, this lets it go, and follows the next thread that has its pointer.
    bool awaitSuccessor();
    /// Works like awaitSuccessor(), but it follows the main thread.
    bool passToMainThread();
    /// Call it only after Trap::Kind::OtherThread.
    void followOther() { follow(m_threadStops.back().first); }
    void jumpTo(Address pc);
    void setRegisters(const Registers& registers);
    /// Those that have crashed or trapped run the handler too.
    void signalAllThreads(int signal);
    /// Leaves the process stopped, for gdb.
    void release();

    [[nodiscard]] int pid() const { return m_pid; }
    [[nodiscard]] const process::ProcessMemory& memory() const { return m_memory; }
    [[nodiscard]] CodePatches& patches() { return m_patches; }
    [[nodiscard]] const Registers& registers() const { return m_registers; }
    [[nodiscard]] ThreadMachine machine() const { return {m_followed, m_registers, m_memory}; }
    /// This and otherRegisters() describe the thread of the last Trap::Kind::OtherThread.
    [[nodiscard]] ThreadMachine otherMachine() const {
        return {m_threadStops.back().first, otherRegisters(), m_memory};
    }
    [[nodiscard]] Registers otherRegisters() const;
    /// The floating-point exceptions that any thread has raised so far.
    [[nodiscard]] std::uint32_t raisedExceptions();
    /// Waits until the other threads have taken their registers back from the checkpoint.
    void awaitRestoredThreads() const;
    [[nodiscard]] bool hasThreads() const { return !m_threads.empty() || !m_ended.empty(); }
    [[nodiscard]] int followed() const { return m_followed; }
    /// Another thread than the followed one that has crashed or trapped in the library.
    [[nodiscard]] bool isStuck(int thread) const;
    /// Interrupts any thread until it is served. Nothing if it has ended, or has not had its first stop.
    std::optional<Registers> sample(int thread);
    [[nodiscard]] bool followsWorker() const { return m_followed != m_pid; }
    /// Patches that were removed because other threads hit them.
    [[nodiscard]] const std::vector<Address>& sharedCode() const { return m_sharedCode; }
    /// The result includes new threads that have not had their first stop.
    [[nodiscard]] std::set<int> allThreads() const;
    /// Traces the threads that exist by now. Later ones are traced automatically.
    void adoptThreads();

    // These are for the time in which the followed thread is stopped.
    [[nodiscard]] std::vector<int> otherThreads() const;
    /// These two take a thread pointer.
    [[nodiscard]] bool hasThread(Address pointer);
    [[nodiscard]] bool hasCrashed(Address pointer) const;
    /// Lets the other threads go on from the stops that they have come to.
    void serveOtherThreads();
    /// The hits that those threads have passed in this way.
    [[nodiscard]] std::uint64_t unreportedTraps() const { return m_unreportedTraps; }
    /// The thread stays stopped until it is served. Nothing if it has ended.
    std::optional<Registers> stopOther(int thread);
    /// Call it only after stopOther().
    static void setOtherRegisters(int thread, Registers registers);

  private:
    /// A thread and its status from waitpid().
    using Stop = std::pair<int, process::WaitStatus>;

    void resume(const Resumption& how);
    void setHardware(const std::vector<Trigger>& triggers);
    std::optional<Trap> onFollowedStop(process::WaitStatus status);
    /// Stops the followed thread at an address that `fits`, or at an earlier trap.
    Trap yield(const std::function<bool(Address)>& fits);
    /// `thread` is stopped.
    void follow(int thread);
    Trap followEnded();
    /// The next stop to handle. Its thread is -1 after an error, such as the timer's signal.
    Stop nextStop();
    [[nodiscard]] bool hasHitPatch(int thread, process::WaitStatus status) const;
    [[nodiscard]] bool takesOverEnded(const Resumption& how, int silentTicks) const;
    std::optional<Trap> onThreadStop(int thread, process::WaitStatus status);
    void interrupt(int thread);
    [[nodiscard]] Trap classifyTrap();
    void endResumption(Trap& trap);
    /// interrupt(), but no trap of the thread is still to come. Returns its entry in m_threadStops.
    process::WaitStatus& halt(int thread);
    bool beginFilter(const FilteredHits& hits, const Resumption& how);
    void endFilter();
    /// Takes another thread out of the stub, and leaves it stopped.
    void leaveFilter(int thread);

    int m_pid;
    int m_followed = m_pid;
    std::function<void()> m_tick;
    std::function<bool(int)> m_serveRest;
    process::ProcessMemory m_memory;
    CodePatches m_patches{m_memory};
    DetourExits m_detours{m_memory};
    HitFilter m_filter;
    Registers m_registers{};
    std::vector<Trigger> m_hardware;
    std::vector<Trigger> m_threadWatches;
    std::map<int, std::vector<Trigger>> m_threads; ///< the others, with their debug registers
    std::vector<Stop> m_threadStops;               ///< They have not been handled yet.
    std::vector<Address> m_sharedCode;
    bool m_parks = false;                            ///< stops at patches stay in m_threadStops
    std::vector<std::pair<int, Trap::Kind>> m_ended; ///< other threads that cannot go on
    FloatTraps m_floatTraps;
    std::uint32_t m_othersExceptions = 0;
    std::set<int> m_raising; ///< threads that stand at an exception
    std::uint64_t m_unreportedTraps = 0;
    bool m_running = true;
    bool m_exiting = false;
    bool m_gone = false;
    bool m_hasFiltered = false;
    bool m_canCount = true;
    // These describe the resumption in progress.
    process::TracedThread::Until m_until = process::TracedThread::Until::Signal;
    bool m_handsOver = false; ///< the followed thread stays stopped until the wanted one takes over
    bool m_othersRest = false;
    Address m_wanted = 0;  ///< Resumption::follow
    Address m_lifted = 0;  ///< a patch that is out of the way
    Address m_stepEnd = 0; ///< after an instruction with a detour, which counts as one step
    Hop m_counted;
    std::optional<KernelCounter> m_counter;
};

} // namespace stopline::seek

#pragma once

#include "gdbmi/probe/breakpoints.h"

#include <array>
#include <functional>
#include <map>
#include <optional>
#include <sys/user.h>

namespace stopline::seek {

/// Why a tracee has stopped.
struct Trap {
    enum class Kind : std::uint8_t {
        Arrival,   ///< it has executed at least one instruction, and none at its present address yet
        Library,   ///< at a breakpoint instruction of its own
        CallEntry, ///< of a system call, as the next one
        CallExit,
        Failure,     ///< at a fatal signal, or about to exit
        ThreadWrite, ///< another thread has written to watched memory; the main thread still runs
    };
    Kind kind = Kind::Arrival;
    Address pc = 0;
    std::vector<Trigger> written = {};
    std::uint64_t counted = 0; ///< occurrences of Resumption::counted before this stop
};

struct Resumption {
    std::vector<Trigger> hardware = {}; ///< for the debug registers
    bool systemCalls = false;
    /// May pass up to `count` times without a stop.
    std::optional<Hop> counted = {};
};

/// A process under ptrace. Only its main thread stops for the caller.
class Tracee {
  public:
    /// The process goes on running until run(). `tick` is called while waiting, and may throw.
    Tracee(int pid, std::function<void()> tick);
    /// Kills the process.
    ~Tracee();
    Tracee(const Tracee&) = delete;
    Tracee& operator=(const Tracee&) = delete;

    Trap run(const Resumption& how);
    void signalAllThreads(int signal) const;
    /// Leaves the process stopped, for gdb.
    void release();

    [[nodiscard]] int pid() const { return m_pid; }
    [[nodiscard]] const ProcessMemory& memory() const { return m_memory; }
    [[nodiscard]] CodePatches& patches() { return m_patches; }
    [[nodiscard]] const user_regs_struct& registers() const { return m_registers; }
    /// rax to r15, and rip.
    [[nodiscard]] std::array<std::uint64_t, 17> dwarfRegisters() const;
    [[nodiscard]] bool hasThreads() const { return !m_threads.empty(); }
    /// Patches that were removed because other threads hit them.
    [[nodiscard]] const std::vector<Address>& sharedCode() const { return m_sharedCode; }
    /// Traces the threads that exist by now. Later ones are traced automatically.
    void adoptThreads();

  private:
    void resume(const Resumption& how);
    void setHardware(const std::vector<Trigger>& triggers);
    std::optional<Trap> onMainStop(int status);
    std::optional<Trap> onThreadStop(int thread, int status);
    [[nodiscard]] Trap classifyTrap();
    [[nodiscard]] bool isFatal(int signal) const;
    void endResumption(Trap& trap);

    int m_pid;
    std::function<void()> m_tick;
    ProcessMemory m_memory;
    CodePatches m_patches{m_memory};
    user_regs_struct m_registers{};
    std::vector<Trigger> m_hardware;
    std::vector<Trigger> m_threadWatches;
    std::map<int, std::vector<Trigger>> m_threads;  ///< the others, with their debug registers
    std::vector<std::pair<int, int>> m_threadStops; ///< thread and wait status, not handled yet
    std::vector<Address> m_sharedCode;
    bool m_running = true;
    bool m_gone = false;
    bool m_canCount = true;
    // Of the resumption in progress.
    int m_request;
    Address m_lifted = 0; ///< a patch that is out of the way
    Hop m_counted;
    std::optional<KernelCounter> m_counter;
};

} // namespace stopline::seek

#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/questions/data_races/thread_state.h"

#include <unordered_map>

namespace stopline::races {

/// Begins and ends the strands of threads, parallel regions and tasks. RaceDetector owns it.
class TaskOrder {
  public:
    TaskOrder(Strands& strands, AccessHistory& history, int pid)
        : m_strands(strands), m_history(history), m_memory(pid) {}

    /// `isChecked` is false if the thread may synchronise in unknown ways.
    void createThread(const Thread& thread, const CallRecord& call, bool isChecked);
    void onCall(Thread& thread, OpenCall& call);
    void onReturn(Thread& thread, OpenCall& call, std::uint64_t result);
    void onCallback(Thread& thread, const CallRecord& call);
    /// Ends the thread's latest activation.
    void end(Thread& thread);

    /// Only the main thread's strand is left, so no access can race.
    [[nodiscard]] bool isSerial() const { return m_parallel == 0; }
    [[nodiscard]] bool hasBeenParallel() const { return m_hasBeenParallel; }

  private:
    /// The code behind a handle.
    struct Work {
        enum class Kind : std::uint8_t { Thread, Region, Task, Loop };
        Kind kind = Kind::Task;
        std::shared_ptr<Task> task = {};
        VectorClock known = {};
        const Strand* waiter = nullptr; ///< the creator, if it takes part or waits for the work
        bool isChecked = true;
        std::uint8_t dataArgument = 0;
        std::uint64_t dataBytes = 0;
    };
    [[nodiscard]] static Work taskOf(const Thread& thread, bool isFinal, bool mayDefer);
    void addLoop(const Thread& thread, OpenCall& call, std::uint64_t handle, Work work, bool hasGroup);
    void onGnuTask(Thread& thread, OpenCall& call);
    void onLlvmTask(Thread& thread, OpenCall& call);
    void begin(Thread& thread, const Work& work, Address stackTop, Address data);
    void clearStack(Thread& thread, Address top);

    Strands& m_strands;
    AccessHistory& m_history;
    process::ProcessMemory m_memory;
    std::unordered_map<std::uint64_t, Work> m_work;                  ///< by handle
    std::unordered_map<Address, Work> m_nextParts;                   ///< of untied tasks, by their data
    std::unordered_map<Address, CallRecord> m_allocatedTasks;        ///< by their data
    std::unordered_map<Address, std::shared_ptr<Strand>> m_joinable; ///< by pthread_t
    SharedClock m_events =
        std::make_shared<VectorClock>(); ///< of detached tasks; any wait may depend on them
    int m_parallel = 0;
    bool m_hasBeenParallel = false;
};

} // namespace stopline::races

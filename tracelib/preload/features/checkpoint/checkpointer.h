// Takes checkpoints. A checkpoint is a frozen fork, a child of the agent, that forks a past process on
// request.
//
// The rank claims a CheckpointSlot in memory that it shares with the agent, notes its position in the data
// log there, and forks. The copy sleeps on the slot's futex and never runs the program, so it can be used any
// number of times. Its cost is mainly the pages that the rank changes afterwards. To go back, the agent or
// the seeker puts a request into the slot. The checkpoint then forks again, and that child returns from
// take(), restores the other threads, and replays the log from the noted position. The agent decides which
// checkpoints to keep; see chooseVictim() and resources/docs/internals/checkpoints.md.
#pragma once

#include "tracelib/preload/features/checkpoint/history_pause.h"
#include "tracelib/preload/features/checkpoint/schedule.h"
#include "tracelib/preload/features/checkpoint/window_copies.h"
#include "tracelib/preload/rank/process/threads.h"

namespace stopline::preload {

/// The control blocks of a process that has been forked from a checkpoint. Both are null in other processes.
struct ForkBlocks {
    trace::MappingHeader* header = nullptr;
    trace::ReplayControl* replay = nullptr;
};

/// Forks the checkpoints of this process, and serves their requests in the frozen copies. ReplayLayer owns
/// it.
class Checkpointer {
  public:
    /// Returns nothing in the caller. Returns again, with its control blocks, in each past process. That
    /// process has one thread and blocked signals until resume(). `admitted` means that the agent has found
    /// room for it outside the budget. With `pause`, the fork is that of a cut, and this returns after its
    /// end.
    ForkBlocks take(trace::DataControl& control, trace::CheckpointInfo info, bool admitted,
                    trace::CheckpointSlot* ownSlot, HistoryPause* pause);
    /// Follows take() and CheckpointSchedule::taken(). If that was a periodic checkpoint of the live rank, it
    /// replaces the last interim one and copies the hot blocks. Threads and signal handlers run meanwhile.
    void complete(trace::DataControl& control, CheckpointSchedule& schedule);
    /// Returns null, or why the past process cannot run.
    const char* resume(std::atomic<std::uint32_t>* threadGate);

    /// Returns the process's private memory in bytes.
    static std::uint64_t privateBytes();

  private:
    static long forkForAgent(long agent);
    ForkBlocks freeze(trace::DataControl& control, trace::CheckpointSlot& slot);
    ForkBlocks serve(trace::DataControl& control, trace::CheckpointSlot& slot);

    WindowCopies m_windows;
    LentPages m_lent;
    trace::CheckpointSlot* m_incomplete = nullptr;
    trace::ThreadGate* m_seekersGate = nullptr;
    std::int32_t m_interim = 0; ///< This is the pid of the interim checkpoint.
    std::uint64_t m_signalMask = 0;
    std::uint32_t m_lineage = 0; ///< see CheckpointSlot
    std::int64_t m_forkedNs = 0; ///< This is the time of day at which this process left the live rank.
    char m_name[16] = {};
};

} // namespace stopline::preload

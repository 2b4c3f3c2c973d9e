#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/base/process/shared_block.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/probe/polling_watch.h"
#include "replay/seeker/mechanisms/probe/rest_watch.h"

#include <memory>

namespace stopline::seek {

/// A past process that the seeker traces and then discards. Replays::reach() usually creates it, and the
/// search owns it. The Inquiry must outlive it. Only the thread that has created it may use it, because that
/// thread is the tracer.
class Probe {
  public:
    /// Forks it from a checkpoint. It stops inside the library. With `holdsThreads`, the other threads wait
    /// for returnToWorker().
    Probe(Inquiry& inquiry, trace::CheckpointSlot& checkpoint, bool holdsThreads = false);
    ~Probe();
    Probe(const Probe&) = delete;
    Probe& operator=(const Probe&) = delete;

    [[nodiscard]] Inquiry& inquiry() const { return m_inquiry; }
    [[nodiscard]] Tracee& tracee() { return *m_tracee; }
    [[nodiscard]] const process::ProcessMemory& memory() const { return m_tracee->memory(); }
    [[nodiscard]] const Registers& registers() const { return m_tracee->registers(); }
    [[nodiscard]] trace::ReplayControl& replay() const { return (*m_block)->replay; }
    [[nodiscard]] const trace::TrustControl& trust() const { return (*m_block)->trust; }
    [[nodiscard]] std::uint64_t event() const { return (*m_block)->header.eventCount.load(); }

    /// `isNative` says that the probe runs no translated code, and so is about as fast as the live rank.
    Trap run(const Resumption& how, bool isNative = false);
    /// From now on, each call waits until the other threads have got as far as they can without it.
    void holdCallsForThreads(bool holds);
    /// Waits for the other threads at the call that began the segment, if the probe has just come there.
    /// Returns false if a thread of any probe of this query has not come to rest.
    bool settleThreads();
    /// Prepares a run under gdb that ends before this call, and in which the threads hit so many breakpoints.
    void endUnderGdb(std::uint64_t call, std::uint64_t hits);
    /// So many of the latest calls may have been made while other threads worked.
    [[nodiscard]] std::uint64_t callsBesideThreads() const { return rest().callsBesideThreads.load(); }
    /// Lets the other threads complete so many calls, while the followed one stays. False if they do not.
    bool catchUp(std::uint64_t calls);
    /// Works like catchUp(), up to the entry of the call with this serial number. Returns false unless the
    /// main thread makes that call.
    bool bringMainThreadToCall(std::uint64_t call);
    /// Runs until the handler of the checkpoint signal has returned to the code with these registers.
    void returnTo(Registers interrupted);
    /// Works like returnTo() for a worker, which is then followed.
    void returnToWorker(const Registers& interrupted);
    /// A thread is in a logged sleep.
    [[nodiscard]] bool hasSleeper() const { return hasDueSleeper(UINT64_MAX - 1); }
    /// Takes a checkpoint for the agent, under a stop number.
    void publishCheckpoint(std::uint64_t stop);
    /// Takes a checkpoint that lives as long as the result. Null if that fails. It works once for each probe.
    std::shared_ptr<trace::CheckpointSlot> snapshot();
    /// Explains why the replay has not come to its destination.
    [[noreturn]] void fail() const;

  private:
    void reportTrust();
    void runOthersToCall(std::uint64_t call);
    [[nodiscard]] trace::RestControl& rest() const { return (*m_block)->rest; }
    [[nodiscard]] RestWatch watchRest();
    /// A thread sleeps, and will go on in this segment or an earlier one.
    [[nodiscard]] bool hasDueSleeper(std::uint64_t segment) const;
    bool serveRest(int thread);
    /// False if the library refuses.
    bool takeCheckpoint(const std::function<bool()>& ready);
    void awaitWhile(const std::function<bool()>& condition) const;

    Inquiry& m_inquiry;
    std::shared_ptr<process::SharedBlock<trace::PastControl>> m_block;
    PollingWatch m_polling{m_inquiry};
    std::optional<Tracee> m_tracee;
    std::optional<RestWatch> m_restWatch; ///< for the call that waits
    /// The probe is at the start of a segment, and its threads have not been settled.
    bool m_beginsSegment = false;
};

} // namespace stopline::seek

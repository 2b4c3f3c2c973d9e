#include "tracelib/preload/features/checkpoint/checkpointer.h"

#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/checkpoint/confinement.h"
#include "tracelib/preload/features/checkpoint/copy_ahead.h"
#include "tracelib/preload/features/checkpoint/hot_blocks.h"
#include "tracelib/preload/features/checkpoint/image_point.h"
#include "tracelib/preload/features/files/past.h"
#include "tracelib/preload/features/inputs/descriptors.h"
#include "tracelib/preload/features/threads/unread_log.h"
#include "tracelib/preload/rank/process/checkpoint_signal.h"
#include "tracelib/preload/rank/process/fork_room.h"
#include "tracelib/preload/rank/process/rank.h"
#include "tracelib/preload/rank/process/signals.h"

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <fcntl.h>
#include <sched.h>
#include <sys/prctl.h>
#include <utility>

namespace stopline::preload {

using trace::CheckpointSlot;
using trace::DataLimit;

namespace {

constinit HotBlocks* hotBlocks = nullptr;

void dieWithAgent(long agent) {
    kernel(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
    if (kernel(SYS_getppid) != agent) {
        kernel(SYS_exit_group, 1);
    }
}

/// The kernel kills checkpoints before the job when memory runs out, and a past process dumps no core.
void becomeExpendable() {
    const long file = kernel(SYS_openat, AT_FDCWD, "/proc/self/oom_score_adj", O_WRONLY);
    kernel(SYS_write, file, "1000", 4);
    kernel(SYS_close, file);
    forbidCoreDumps();
}

void becomeCheckpoint(long agent) {
    dieWithAgent(agent);
    kernel(SYS_setpgid, 0, 0); // the launcher's signals are for the live rank
    kernel(SYS_prctl, PR_SET_NAME, "stopline-ckpt");
    becomeExpendable();
}

CheckpointSlot* claimSlot(trace::DataControl& control) {
    for (CheckpointSlot& slot : control.slots) {
        auto expected = CheckpointSlot::State::Free;
        if (slot.state.compare_exchange_strong(expected, CheckpointSlot::State::Claimed)) {
            return &slot;
        }
    }
    return nullptr;
}

/// The agent ends an old checkpoint for each new one that exceeds a limit. Periodic ones wait for that.
DataLimit exceededLimit(const trace::DataControl& control, const trace::CheckpointInfo& info) {
    std::uint64_t bytes = 0;
    std::uint64_t processes = 0;
    for (const CheckpointSlot& slot : control.slots) {
        if (info.kind == trace::CheckpointKind::BeforeCall &&
            slot.state.load() != CheckpointSlot::State::Free &&
            (slot.info.replayed == 0 || slot.info.kind != trace::CheckpointKind::AtStop)) {
            bytes += slot.info.bytes;
            ++processes;
        }
    }
    if (std::max(bytes, info.bytes) > control.memoryBytes.load()) {
        return DataLimit::Budget;
    }
    if (std::max<std::uint64_t>(processes, 1) > control.processes.load()) {
        return DataLimit::Fork;
    }
    return DataLimit::None;
}

/// Of the calling thread and another process.
TimeNs processorTimeWith(std::int32_t pid) {
    clockid_t clock = 0;
    return kernelTime(CLOCK_THREAD_CPUTIME_ID) +
           (clock_getcpuclockid(pid, &clock) == 0 ? kernelTime(clock) : 0);
}

/// Its successor can then reuse its pages, which are much cheaper than new ones in some virtual machines.
bool endInterim(trace::DataControl& control, std::int32_t pid) {
    constexpr TimeNs kPatience = 30'000'000;
    constexpr timespec kPause{0, 250'000};
    control.copies.superseded = pid;
    kernel(SYS_kill, control.agent, SIGCHLD);
    for (const TimeNs deadline = kernelTime() + kPatience; kernel(SYS_kill, pid, 0) == 0;) {
        if (kernelTime() >= deadline) {
            return false;
        }
        kernel(SYS_nanosleep, &kPause, 0);
    }
    return true;
}

} // namespace

std::uint64_t Checkpointer::privateBytes() {
    char text[128];
    readText("/proc/self/statm", text, sizeof text);
    char* rest = text + std::strcspn(text, " ");
    const std::uint64_t resident = std::strtoull(rest, &rest, 10);
    const std::uint64_t shared = std::strtoull(rest, nullptr, 10);
    return (resident - std::min(shared, resident)) * machine::pageBytes();
}

/// No atfork handler runs, and the program gets neither a child nor SIGCHLD. gdb sees an ordinary fork, so it
/// removes its breakpoints from the copy.
long Checkpointer::forkForAgent(long agent) {
    if (kernel(SYS_getppid) == agent) {
        return kernel(SYS_clone, CLONE_PARENT | SIGCHLD);
    }
    // A script has started the rank. The agent adopts orphans, so fork twice.
    struct sigaction onChild {};
    sigaction(SIGCHLD, nullptr, &onChild);
    if (onChild.sa_handler != SIG_DFL) {
        return -EPERM;
    }
    const long middle = kernel(SYS_clone, SIGCHLD);
    if (middle != 0) {
        int status = 1;
        while (middle > 0 && kernel(SYS_wait4, middle, &status, 0, 0) == -EINTR) {
        }
        return status == 0 ? middle : -EAGAIN;
    }
    const long parent = kernel(SYS_getpid);
    if (const long child = kernel(SYS_clone, SIGCHLD); child != 0) {
        kernel(SYS_exit_group, child < 0 ? 1 : 0);
    }
    for (const timespec pause{0, 200'000}; kernel(SYS_getppid) == parent;) {
        kernel(SYS_nanosleep, &pause, 0);
    }
    return 0;
}

ForkBlocks Checkpointer::take(trace::DataControl& control, trace::CheckpointInfo info, bool admitted,
                              CheckpointSlot* ownSlot, HistoryPause* pause) {
    // A replay ends at the first exit handler that asks. By the next one, destructors have changed variables.
    static constinit bool hasTriedAtExit = false;
    if (ownSlot == &control.ends[trace::kAtExit] && std::exchange(hasTriedAtExit, true)) {
        return {};
    }
    const std::uint64_t all =
        ~(std::uint64_t{1} << (SIGSYS - 1)); // the filter of a past process needs that one
    kernel(SYS_rt_sigprocmask, SIG_SETMASK, &all, &m_signalMask, sizeof all);
    const std::uint64_t copiedBytes =
        rank.mappedFiles.bytes() + (info.replayed == 0 ? WindowCopies::bytes() : 0);
    info.bytes = privateBytes() + copiedBytes;
    awaitOwnDescriptors();
    DataLimit refusal = admitted ? DataLimit::None : exceededLimit(control, info);
    if (refusal == DataLimit::None && !rank.replays()) {
        refusal =
            askForRoom(control, {.forks = 1,
                                 .copiedBytes = pause != nullptr ? 0 : copiedBytes,
                                 .reservedBytes = rank.mappedFiles.bytes() + WindowCopies::reservedBytes()});
    }
    CheckpointSlot* slot = nullptr;
    if (refusal == DataLimit::None) {
        slot = ownSlot != nullptr ? ownSlot : claimSlot(control);
    }
    const bool signalled = info.kind == trace::CheckpointKind::AtStop;
    if (slot == nullptr) {
        refusal = refusal != DataLimit::None ? refusal : DataLimit::Budget;
    } else if (!rank.programThreads.capture(control, signalled)) {
        refusal = DataLimit::BusyThread;
    } else {
        slot->state.store(CheckpointSlot::State::Claimed);
        slot->info = info;
        m_lineage = trace::isHistory(info) || info.kind == trace::CheckpointKind::AtStop
                        ? trace::lineageOf(info)
                        : m_lineage;
        slot->lineage = m_lineage;
        m_forkedNs = files::isPast() ? m_forkedNs : kernelTime(CLOCK_REALTIME_COARSE);
        noteDescriptorOffsets();
        const bool isPeriodic = info.kind == trace::CheckpointKind::BeforeCall && !admitted;
        if (isPeriodic && info.replayed == 0 && provideForBlocks(hotBlocks, info.bytes)) {
            hotBlocks->choose(info.bytes);
        }
        m_lent.clear();
        LentPages* const lent = pause != nullptr ? &m_lent : nullptr;
        const bool copied = rank.mappedFiles.copy(lent) && (info.replayed != 0 || m_windows.make(lent));
        const long child = copied ? forkForAgent(control.agent) : -ENOMEM;
        if (child == 0) {
            return freeze(control, *slot);
        }
        noteSharedDescriptors(child > 0 && info.replayed == 0 ? slot : nullptr);
        if (rank.mappedFiles.hasLibraries()) {
            awaitOwnDescriptors(); // by then the checkpoint has copied them
        }
        m_windows.discard();
        rank.mappedFiles.discardCopies();
        if (child > 0 && pause != nullptr) {
            m_lent.publish(control.pause);
            pause->awaitImage(m_signalMask);
        } else if (child > 0 && isPeriodic && info.replayed == 0) {
            m_incomplete = slot;
        } else if (child > 0 && isPeriodic && control.alone == 0 && control.copies.allowsCompanions != 0) {
            prepareCopyAhead(info.bytes);
            startCopyAhead(control.agent);
        }
        refusal = child < 0 ? DataLimit::Fork : DataLimit::None;
    }
    if (slot != nullptr && refusal != DataLimit::None) {
        slot->state.store(CheckpointSlot::State::Free);
    }
    control.refusal.store(refusal);
    rank.programThreads.release();
    kernel(SYS_rt_sigprocmask, SIG_SETMASK, &m_signalMask, 0, sizeof all);
    return {};
}

void Checkpointer::complete(trace::DataControl& control, CheckpointSchedule& schedule) {
    CheckpointSlot* slot = std::exchange(m_incomplete, nullptr);
    if (slot == nullptr) {
        return;
    }
    CheckpointSchedule::Copy copy;
    const bool hasHotBlocks = hotBlocks != nullptr && !hotBlocks->empty();
    if (hasHotBlocks || m_interim != 0 || schedule.wasInterim()) {
        awaitOwnDescriptors();
        if (slot->state.load() != CheckpointSlot::State::Ready) {
            return;
        }
        const std::int32_t last = std::exchange(m_interim, schedule.wasInterim() ? slot->pid.load() : 0);
        copy.reusedPages = last != 0 && slot->info.inexact == 0 && endInterim(control, last);
        const TimeNs before = processorTimeWith(slot->pid.load());
        copy.pages = hasHotBlocks ? hotBlocks->handOver(*slot) : 0;
        copy.cost = processorTimeWith(slot->pid.load()) - before;
    }
    schedule.copied(copy);
}

ForkBlocks Checkpointer::freeze(trace::DataControl& control, CheckpointSlot& slot) {
    kernel(SYS_prctl, PR_GET_NAME, m_name);
    becomeCheckpoint(control.agent);
    const bool isCut = &slot == &control.historySlot; // it ends before a library can change
    if (!rank.mappedFiles.install() || !(isCut || rank.mappedFiles.copyLibraries()) || !m_windows.install() ||
        !detachDescriptors()) {
        slot.state.store(CheckpointSlot::State::Free);
        kernel(SYS_exit_group, 1);
    }
    ForkBlocks blocks = serve(control, slot);
    while (blocks.replay->image.wanted != 0) {
        unreadLog.keep();
        noteUnreadableMemory();
        CheckpointSlot& restored = awaitRestoration(control, blocks.replay->image);
        becomeCheckpoint(control.agent);
        restoreUnreadableMemory();
        unreadLog.restore(control);
        blocks = serve(control, restored);
    }
    return blocks;
}

/// Returns in each fork.
ForkBlocks Checkpointer::serve(trace::DataControl& control, CheckpointSlot& slot) {
    const long agent = control.agent;
    slot.pid.store(static_cast<std::int32_t>(kernel(SYS_getpid)));
    slot.state.store(CheckpointSlot::State::Ready, std::memory_order_release);
    kernel(SYS_kill, agent, SIGCHLD);
    for (bool hasForked = false;;) {
        futexWait(slot.request, 0, TimeNs{3600} * 1'000'000'000);
        const std::uint32_t descriptor = slot.request.load();
        if (descriptor == 0) {
            continue;
        }
        if ((descriptor & CheckpointSlot::kCopiesBlocks) != 0) {
            hotBlocks->copyBatch(descriptor - CheckpointSlot::kCopiesBlocks);
            slot.request.store(0);
            futexWake(slot.request);
            continue;
        }
        if (!std::exchange(hasForked, true)) {
            prepareCopyAhead(privateBytes());
        }
        long owner = agent;
        if ((descriptor & CheckpointSlot::kFromSeeker) != 0) {
            owner = control.seeker;
        } else if ((descriptor & CheckpointSlot::kFromVerifier) != 0) {
            owner = control.verifier;
        }
        const bool asLive = (descriptor & CheckpointSlot::kAsLive) != 0;
        const std::size_t bytes = asLive ? trace::kBlockOffset : sizeof(trace::PastControl);
        const long file = reopenDescriptor(owner, descriptor % CheckpointSlot::kAsLive, O_RDWR);
        void* block = file < 0 ? nullptr : mapAside(file, bytes, PROT_READ | PROT_WRITE);
        auto* header = static_cast<trace::MappingHeader*>(block); // both kinds begin with it
        kernel(SYS_close, file);
        // The checkpoint of a cut serves only its image. It becomes that itself, because a further fork would
        // count in full against a commit limit.
        const bool isCut = &slot == &control.historySlot;
        long child = -1;
        if (block != nullptr && isCut) {
            child = 0;
            header->pid.store(slot.pid.load());
            slot.request.store(0);
            futexWake(slot.request);
        } else if (block != nullptr) {
            child = kernel(SYS_clone, CLONE_PARENT | SIGCHLD);
        }
        if (child == 0) {
            dieWithAgent(agent);
            kernel(SYS_prctl, PR_SET_PTRACER, agent);
            if (!isCut) {
                kernel(SYS_prctl, PR_SET_NAME, m_name);
            }
            if (!rank.mappedFiles.restoreLibraries() || !dropSharedMemory(&control, block)) {
                kernel(SYS_exit_group, 1);
            }
            auto* replay = asLive ? &control.replay : &static_cast<trace::PastControl*>(block)->replay;
            if (!asLive && replay->image.wanted == 0 && control.copies.allowsCompanions != 0) {
                startCopyAhead(agent);
            }
            m_seekersGate = asLive ? nullptr : &static_cast<trace::PastControl*>(block)->threadGate;
            return {header, replay};
        }
        if (block != nullptr) {
            header->pid.store(static_cast<std::int32_t>(child));
            kernel(SYS_munmap, block, bytes);
        }
        slot.request.store(0);
        futexWake(slot.request);
    }
}

const char* Checkpointer::resume(std::atomic<std::uint32_t>* threadGate) {
    files::enterPast();
    if (!confineProcess(m_forkedNs)) {
        return "cannot be kept from changing files, because seccomp filters are unavailable";
    }
    if (m_seekersGate != nullptr && m_seekersGate->isUsed != 0) {
        threadGate = &m_seekersGate->isOpen;
    }
    if (!rank.programThreads.recreate(threadGate)) {
        return "cannot start its threads again";
    }
    rank.signals.unblockReserved(m_signalMask);
    kernel(SYS_rt_sigprocmask, SIG_SETMASK, &m_signalMask, 0, sizeof m_signalMask);
    checkpointSignal.hideBlock();
    return nullptr;
}

} // namespace stopline::preload

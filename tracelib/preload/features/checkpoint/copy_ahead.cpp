#include "tracelib/preload/features/checkpoint/copy_ahead.h"

#include "tracelib/machine/bare_task.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/features/checkpoint/page_blocks.h"
#include "tracelib/preload/features/checkpoint/shadow_affinity.h"

#include <algorithm>
#include <csignal>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <utility>

namespace stopline::preload {

namespace {

/// It shares the replay's code and thread pointer. So it calls nothing in libc, where breakpoints may be.
class Companion {
  public:
    void prepare(std::uint64_t privateBytes);
    void start(long agent);

  private:
    [[noreturn]] void run();
    void follow();
    /// False if the replay has begun to rewrite no further block.
    bool look(const PageOwnership& pages);
    /// The block at this distance from another one, if all between them are listed too; otherwise -1.
    [[nodiscard]] long neighbourOf(long index, long distance) const;
    void copyBeyond(long index, long direction, const PageOwnership& pages);
    void copy(long index, const PageOwnership& pages);

    PageBlocks m_blocks;
    bool m_isDone[PageBlocks::kMost] = {};
    long m_replay = 0;
    long m_pid = 0;
    std::uintptr_t m_stack[4096] = {};
};

constinit Companion* companion = nullptr;

void Companion::prepare(std::uint64_t privateBytes) {
    if (const long pid = std::exchange(m_pid, 0);
        pid > 0 && kernel(SYS_wait4, pid, 0, __WCLONE | WNOHANG) == 0) {
        kernel(SYS_kill, pid, SIGKILL);
        kernel(SYS_wait4, pid, 0, __WCLONE);
    }
    m_blocks.list(privateBytes);
}

void Companion::start(long agent) {
    if (m_blocks.all().empty()) {
        return;
    }
    std::fill_n(m_isDone, m_blocks.all().size(), false);
    m_replay = kernel(SYS_getpid);
    m_pid = machine::startBareTask(CLONE_VM | CLONE_UNTRACED, m_stack, [] { companion->run(); });
    if (m_pid > 0) {
        allowLaunchersProcessors(m_pid, agent);
    }
}

void Companion::run() {
    constexpr long kCloseRange = 436; // of Linux 5.9
    kernel(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
    kernel(SYS_prctl, PR_SET_NAME, "stopline-copier");
    if (kernel(SYS_getppid) == m_replay && kernel(kCloseRange, 0, UINT32_MAX, 0) == 0) {
        follow();
    }
    kernel(SYS_exit_group, 0);
    __builtin_unreachable();
}

void Companion::follow() {
    constexpr long kShortestPauseNs = 400'000;
    constexpr long kPausePerBlockNs = 4'000; // a few times the cost of a look
    constexpr long kLongestPauseFactor = 10;
    constexpr long kMostIdleLooks = 300;
    const long shortest = std::max(kShortestPauseNs, kPausePerBlockNs * std::ssize(m_blocks.all()));
    const PageOwnership pages;
    for (long idle = kLongestPauseFactor; idle < kMostIdleLooks;) {
        const timespec pause{0, shortest * std::min(1 + idle / 2, kLongestPauseFactor)};
        kernel(SYS_nanosleep, &pause, 0);
        idle = look(pages) ? 0 : idle + 1;
    }
}

bool Companion::look(const PageOwnership& pages) {
    const unsigned sign = PageBlock::pages() / 8; // so many written pages show a sweep
    bool found = false;
    for (long index = 0; const PageBlock block : m_blocks.all()) {
        if (!m_isDone[index] && pages.of(block, sign, 1).own != 0 && pages.of(block).own >= sign) {
            const long next = neighbourOf(index, 1);
            const long previous = neighbourOf(index, -1);
            const bool descends = next >= 0 && m_isDone[next] && previous >= 0 && !m_isDone[previous];
            copyBeyond(index, descends ? -1 : 1, pages);
            found = found || m_isDone[index];
        }
        ++index;
    }
    return found;
}

long Companion::neighbourOf(long index, long distance) const {
    const PageBlock* blocks = m_blocks.all().data();
    const long other = index + distance;
    const bool exists = other >= 0 && other < std::ssize(m_blocks.all());
    return exists && blocks[other].number == blocks[index].number + distance ? other : -1;
}

/// A sweep is expected to go on for as long as it has lasted, as in the read-ahead of a file.
void Companion::copyBeyond(long index, long direction, const PageOwnership& pages) {
    const long most = std::max(12L, std::ssize(m_blocks.all()) / 16);
    long passed = 0;
    while (passed < most && neighbourOf(index, -direction * (passed + 1)) >= 0 &&
           m_isDone[index - direction * (passed + 1)]) {
        ++passed;
    }
    if (passed == 0 && pages.of(m_blocks.all()[std::size_t(index)]).own < PageBlock::pages() / 2) {
        return; // as for a halo
    }
    for (long distance = 0; distance <= passed && neighbourOf(index, direction * distance) >= 0; ++distance) {
        copy(index + direction * distance, pages);
    }
}

void Companion::copy(long index, const PageOwnership& pages) {
    const PageBlock block = m_blocks.all()[std::size_t(index)];
    if (!std::exchange(m_isDone[index], true)) {
        const PageOwnership::Count count = pages.of(block);
        if (count.present == PageBlock::pages() && count.own < PageBlock::pages()) {
            m_blocks.copy(block);
        }
    }
}

} // namespace

void prepareCopyAhead(std::uint64_t privateBytes) {
    if (provideForBlocks(companion, privateBytes)) {
        companion->prepare(privateBytes);
    }
}

void startCopyAhead(long agent) {
    if (companion != nullptr) {
        companion->start(agent);
    }
}

} // namespace stopline::preload

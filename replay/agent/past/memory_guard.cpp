#include "replay/agent/past/memory_guard.h"

#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/process_tree.h"

#include <algorithm>
#include <csignal>
#include <system_error>
#include <unistd.h>
#include <utility>

namespace stopline::agent {

namespace {

/// Copies below this part of the memory hardly decide whether a job fits, so they need no margin.
constexpr std::uint64_t kNegligiblePartOfHost = 64;

/// The bytes per nanosecond that a host's ranks can allocate. Huge pages come as fast as a core clears them.
std::uint64_t fastestGrowth(std::uint64_t ranks) {
    constexpr std::uint64_t kOfCore = 64;
    constexpr std::uint64_t kOfMemoryBus = 1024;
    return std::min(kOfCore * ranks, kOfMemoryBus);
}

} // namespace

MemoryGuard::~MemoryGuard() {
    if (!m_thread.joinable()) {
        return;
    }
    {
        const std::lock_guard lock(m_mutex);
        m_stops = true;
    }
    m_changed.notify_one();
    m_thread.join();
}

std::uint64_t MemoryGuard::allowance(const process::HostMemory& host) {
    const std::uint64_t beyondMargin = host.available - std::min(host.available, margin(host));
    return std::max(std::min(beyondMargin, host.available / 2), host.total / kNegligiblePartOfHost);
}

void MemoryGuard::watch(std::span<const pid_t> replays, std::uint64_t replayBytes) {
    const std::lock_guard lock(m_mutex);
    m_replays.assign(replays.begin(), replays.end());
    m_replayBytes = replayBytes;
    const std::uint64_t bytes = copiedBytes();
    if (std::exchange(m_watchedBytes, bytes) >= bytes ||
        bytes * m_localRanks <= m_hostBytes / kNegligiblePartOfHost) {
        return;
    }
    if (m_thread.joinable()) {
        m_changed.notify_one();
        return;
    }
    try {
        m_thread = std::thread(&MemoryGuard::run, this);
    } catch (const std::system_error&) {
        m_watchedBytes = 0; // the next call tries again
    }
}

void MemoryGuard::run() {
    sigset_t all;
    sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, nullptr);
    for (std::unique_lock lock(m_mutex); !m_stops;) {
        m_changed.wait_for(lock, look());
    }
}

std::chrono::nanoseconds MemoryGuard::look() {
    using namespace std::chrono_literals;
    constexpr std::chrono::nanoseconds kShortestPause = 500us;
    constexpr std::chrono::nanoseconds kLongestPause = 500ms;
    const std::uint64_t bytes = copiedBytes() * m_localRanks;
    if (bytes <= m_hostBytes / kNegligiblePartOfHost) {
        return kLongestPause;
    }
    const process::HostMemory host = process::HostMemory::read();
    if (host.available < margin(host)) {
        killCopies();
    }
    // The agent counts the memory that a replay already has as free.
    const process::HostMemory withoutReplays{host.total, host.available + m_replayBytes * m_localRanks};
    if (bytes > allowance(withoutReplays) && !m_alarm.exchange(true)) {
        ::kill(::getpid(), SIGCHLD);
    }
    // Half of the margin is left for the time that a killed copy takes to return its memory.
    const std::uint64_t room = std::max(host.available, margin(host)) - margin(host) / 2;
    return std::clamp(std::chrono::nanoseconds(room / fastestGrowth(m_localRanks)), kShortestPause,
                      kLongestPause);
}

std::uint64_t MemoryGuard::copiedBytes() const {
    std::uint64_t bytes = m_replayBytes;
    for (const trace::CheckpointSlot& slot : m_control.slots) {
        if (slot.state.load() == trace::CheckpointSlot::State::Ready) {
            bytes += slot.info.bytes;
        }
    }
    return bytes;
}

void MemoryGuard::killCopies() {
    m_control.memoryBytes = 0;
    std::vector<pid_t> copies = std::exchange(m_replays, {});
    for (const trace::CheckpointSlot& slot : m_control.slots) {
        if (slot.state.load() == trace::CheckpointSlot::State::Ready) {
            copies.push_back(slot.pid.load());
        }
    }
    for (const pid_t copy : copies) {
        // The program can overwrite a slot, and a replay may have ended since it was listed.
        if (copy > 0 && process::isDescendant(copy) && process::isExpendableFork(copy)) {
            ::kill(copy, SIGKILL);
        }
    }
}

} // namespace stopline::agent

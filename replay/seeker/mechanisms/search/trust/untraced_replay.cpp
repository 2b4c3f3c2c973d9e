#include "replay/seeker/mechanisms/search/trust/untraced_replay.h"

#include "gdbmi/base/process/process_end.h"
#include "replay/protocol/host/fork_request.h"

#include <sys/resource.h>
#include <thread>

namespace stopline::seek {

using namespace std::chrono_literals;

UntracedReplay::UntracedReplay(const Inquiry& inquiry, std::uint64_t lastEvent) : m_inquiry(inquiry) {
    if (!m_block.valid()) {
        throw SearchError("has no memory for a replay");
    }
    m_block->header.threshold = kNoThreshold.value();
    m_block->header.stopCount = trace::kMaxStops;
    m_block->replay.end = inquiry.context.end;
    m_block->replay.lastEvent = lastEvent;
    m_block->replay.verify.order.verifier = ::getpid();
}

UntracedReplay::Duration UntracedReplay::run(const Root& root, Duration most,
                                             const std::function<bool()>& isDone) const {
    const std::uint32_t owner = m_inquiry.order.verifier != 0 ? trace::CheckpointSlot::kFromVerifier
                                                              : trace::CheckpointSlot::kFromSeeker;
    const int pid = agent::requestFork(*root.slot, std::uint32_t(m_block.descriptor()) | owner)
                        ? m_block->header.pid.load()
                        : 0;
    if (pid <= 0) {
        return {};
    }
    const std::shared_ptr<void> killer(nullptr, [pid, process = process::openPidfd(pid)](void*) {
        process::killProcess(process, pid);
        ::close(process);
    });
    const rlimit seconds{rlim_t(most / 1s + 2), rlim_t(most / 1s + 2)}; // in case the seeker is killed
    ::prlimit(pid, RLIMIT_CPU, &seconds, nullptr);
    clockid_t clock{};
    timespec time{};
    Duration used{};
    const auto deadline = std::chrono::steady_clock::now() + 5s + 5 * most;
    while (used < most && !isDone() && m_block->replay.ended.load() == trace::PastEnd::None &&
           !process::hasEnded(pid) && std::chrono::steady_clock::now() < deadline) {
        m_inquiry.tick();
        std::this_thread::sleep_for(1ms);
        if (::clock_getcpuclockid(pid, &clock) == 0 && ::clock_gettime(clock, &time) == 0) {
            used = std::chrono::seconds(time.tv_sec) + Duration(time.tv_nsec);
        }
    }
    return used;
}

} // namespace stopline::seek

#include "replay/protocol/host/fork_request.h"

#include "gdbmi/base/process/process_end.h"
#include "tracelib/format/control/timeout_report.h"

#include <chrono>
#include <climits>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace stopline::agent {

bool requestFork(trace::CheckpointSlot& checkpoint, std::uint32_t request) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(10);
    const auto waitWhile = [&](std::uint32_t value) {
        while (checkpoint.request.load() == value) {
            if (process::hasEnded(checkpoint.pid.load())) {
                return false;
            }
            if (std::chrono::steady_clock::now() > deadline) {
                trace::reportTimeout("the fork of a checkpoint");
                return false;
            }
            const timespec pause{0, 20'000'000};
            ::syscall(SYS_futex, &checkpoint.request, FUTEX_WAIT, value, &pause, nullptr, 0);
        }
        return true;
    };
    for (std::uint32_t other = 0; !checkpoint.request.compare_exchange_strong(other, request); other = 0) {
        if (!waitWhile(other)) {
            return false;
        }
    }
    ::syscall(SYS_futex, &checkpoint.request, FUTEX_WAKE, INT_MAX, nullptr, nullptr, 0);
    return waitWhile(request);
}

} // namespace stopline::agent

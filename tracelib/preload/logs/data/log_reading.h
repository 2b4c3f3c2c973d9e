// An image has no mapping of the log, and its restored process maps the log at another address. So a thread
// keeps positions in the log, and has pointers into it only while no checkpoint can capture it.
#pragma once

#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/rank/process/checkpoint_signal.h"

#include <atomic>
#include <cstdint>

namespace stopline::preload {

/// What a thread of a replay is doing with the call stream.
struct LogUse {
    std::uint32_t readings; ///< This counts the thread's LogReading objects.
    bool hasDeferredSignal;
    /// The position of the input that the thread has chosen and not yet taken, plus one. Otherwise it is 0.
    std::uint64_t heldInput;
};
extern __thread LogUse logUse __attribute__((tls_model("initial-exec")));

/// While it exists, the calling thread may have pointers into the call stream. It must not wait meanwhile.
class LogReading {
  public:
    LogReading() {
        ++logUse.readings;
        std::atomic_signal_fence(std::memory_order_seq_cst);
    }
    ~LogReading() {
        std::atomic_signal_fence(std::memory_order_seq_cst);
        const std::uint32_t outer = --logUse.readings;
        std::atomic_signal_fence(std::memory_order_seq_cst);
        if (outer == 0 && logUse.hasDeferredSignal) [[unlikely]] {
            logUse.hasDeferredSignal = false;
            CheckpointSignal::send(kernel(SYS_gettid));
        }
    }
    LogReading(const LogReading&) = delete;
    LogReading& operator=(const LogReading&) = delete;

    /// The handler of the checkpoint signal calls it. If it returns true, the signal comes again.
    [[nodiscard]] static bool defersSignal() {
        logUse.hasDeferredSignal = logUse.readings != 0;
        return logUse.hasDeferredSignal;
    }
};

} // namespace stopline::preload

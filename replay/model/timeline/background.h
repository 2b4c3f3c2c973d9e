// Starts threads in a way that still works at the limit of processes.
#pragma once

#include <system_error>
#include <thread>

namespace stopline::replay {

/// Starts `work` on a thread. At the limit of processes it does the work at once, and returns no thread.
template <typename Thread = std::thread, typename Work>
[[nodiscard]] Thread inBackground(const Work& work) {
    try {
        return Thread(work);
    } catch (const std::system_error&) {
        if constexpr (std::is_invocable_v<Work>) {
            work();
        } else {
            work(std::stop_token());
        }
        return {};
    }
}

/// Returns false at the limit of processes. QThreadPool loses a task if it cannot start a thread for it.
[[nodiscard]] inline bool canStartThread() {
    return inBackground<std::jthread>([] {}).joinable();
}

} // namespace stopline::replay

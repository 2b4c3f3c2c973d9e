#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <system_error>
#include <vector>

namespace stopline::replay {

/// Runs each task on a thread of its own, and waits for all when it is destroyed. At the limit of processes
/// it does the work at once, where a QThreadPool would wait for ever. Only one thread may use it.
class BackgroundTasks {
  public:
    /// Returns the instance that lives as long as the program. Its tasks must own their data, because they
    /// can outlive the window.
    [[nodiscard]] static BackgroundTasks& ofProgram() {
        static BackgroundTasks tasks;
        return tasks;
    }

    void start(const std::function<void()>& work) {
        forgetFinished();
        try {
            m_running.push_back(std::async(std::launch::async, work));
        } catch (const std::system_error&) {
            work();
        }
    }

    [[nodiscard]] std::size_t running() {
        forgetFinished();
        return m_running.size();
    }

  private:
    void forgetFinished() {
        std::erase_if(m_running, [](const std::future<void>& one) {
            return one.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
        });
    }

    std::vector<std::future<void>> m_running;
};

} // namespace stopline::replay

#pragma once

#include "gdbmi/base/process/threads.h"

#include <chrono>
#include <csignal>
#include <functional>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <thread>
#include <tuple>
#include <unistd.h>

namespace stopline::process {

/// Returns false if the condition has not come true within 20 s.
inline bool comesTrue(const std::function<bool()>& condition) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (!condition()) {
        if (std::chrono::steady_clock::now() > deadline) {
            return false;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    return true;
}

/// A fork of the test that exits with the result of a function. The destructor kills it unless it has ended.
class TestChild {
  public:
    explicit TestChild(const std::function<int()>& body) : m_pid(::fork()) {
        if (m_pid == 0) {
            ::_exit(body());
        }
    }
    ~TestChild() {
        if (!m_hasEnded) {
            ::kill(m_pid, SIGKILL);
            std::ignore = awaitEnd();
        }
    }
    TestChild(const TestChild&) = delete;
    TestChild& operator=(const TestChild&) = delete;

    [[nodiscard]] pid_t pid() const { return m_pid; }
    [[nodiscard]] bool comesToWaitIn(long call) const {
        return comesTrue([&] { return ThreadWait::of(m_pid).call == call; });
    }
    /// Returns the wait status.
    [[nodiscard]] int awaitEnd() {
        int status = 0;
        while (::waitpid(m_pid, &status, 0) == m_pid && WIFSTOPPED(status)) {
        }
        m_hasEnded = true;
        return status;
    }

  private:
    pid_t m_pid;
    bool m_hasEnded = false;
};

/// Waits in ppoll() until a handler has run.
inline int waitForSignal() {
    return int(::syscall(SYS_ppoll, nullptr, 0, nullptr, nullptr, 0));
}

} // namespace stopline::process

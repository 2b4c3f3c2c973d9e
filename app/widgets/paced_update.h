#pragma once

#include <QTimer>

#include <chrono>
#include <ctime>
#include <functional>

namespace stopline::app {

/// Runs an update of a widget once for many requests. An update that looks at all ranks of a large job is
/// slow, so the next one then waits until it has taken no more than a tenth of the time. The widget owns it.
class PacedUpdate {
  public:
    explicit PacedUpdate(std::function<void()> update) : m_update(std::move(update)) {
        m_timer.setSingleShot(true);
        m_timer.callOnTimeout([this] { runNow(); });
    }

    void request() {
        if (!m_timer.isActive()) {
            m_timer.start(std::chrono::ceil<std::chrono::milliseconds>(
                std::max(m_restEnd - Clock::now(), Clock::duration::zero())));
        }
    }

    /// The same, but a small job is updated before this returns.
    void runSoon() {
        if (Clock::now() >= m_restEnd) {
            runNow();
        } else {
            request();
        }
    }

    void runNow() {
        constexpr std::chrono::milliseconds kQuick(10);
        constexpr int kRestPerWork = 9;
        m_timer.stop();
        const std::chrono::nanoseconds start = threadTime();
        m_update();
        const std::chrono::nanoseconds work = threadTime() - start;
        m_restEnd = Clock::now() + (work > kQuick ? kRestPerWork : 0) * work;
    }

  private:
    using Clock = std::chrono::steady_clock;

    /// Elapsed time would also delay the updates of a small job on a busy machine.
    [[nodiscard]] static std::chrono::nanoseconds threadTime() {
        timespec now{};
        ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
        return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
    }

    std::function<void()> m_update;
    QTimer m_timer;
    Clock::time_point m_restEnd;
};

} // namespace stopline::app

#pragma once

#include <QTimer>

#include <chrono>
#include <ctime>
#include <functional>

namespace stopline::app {

/// Runs an update of a widget once for many requests. An update that looks at all ranks of a large job is
/// slow, so the next one then waits until it has taken no more than a tenth of the time. Slow updates of
/// different widgets also leave a gap between them, in which the window reacts. The widget owns it.
class PacedUpdate {
  public:
    explicit PacedUpdate(std::function<void()> update) : m_update(std::move(update)) {
        m_timer.setSingleShot(true);
        m_timer.callOnTimeout([this] { runSoon(); });
    }

    void request() {
        if (!m_timer.isActive()) {
            m_timer.start(std::chrono::ceil<std::chrono::milliseconds>(
                std::max(restEnd() - Clock::now(), Clock::duration::zero())));
        }
    }

    /// The same, but a small job is updated before this returns.
    void runSoon() {
        if (Clock::now() >= restEnd()) {
            runNow();
        } else {
            request();
        }
    }

    /// Runs the update now for a small job, and requests it for a large one. A signal with many such
    /// receivers then does not block the window.
    void runForJobOf(int ranks) {
        constexpr int kFewRanks = 64;
        if (ranks <= kFewRanks) {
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
        m_isSlow = work > kQuick;
        m_restEnd = Clock::now() + (m_isSlow ? kRestPerWork : 0) * work;
        if (m_isSlow) {
            gapEnd = Clock::now() + work;
        }
    }

  private:
    using Clock = std::chrono::steady_clock;

    [[nodiscard]] Clock::time_point restEnd() const {
        return m_isSlow ? std::max(m_restEnd, gapEnd) : m_restEnd;
    }

    /// Elapsed time would also delay the updates of a small job on a busy machine.
    [[nodiscard]] static std::chrono::nanoseconds threadTime() {
        timespec now{};
        ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
        return std::chrono::seconds(now.tv_sec) + std::chrono::nanoseconds(now.tv_nsec);
    }
    // NOLINTNEXTLINE(bugprone-throwing-static-initialization): its constructor is constexpr
    static inline Clock::time_point gapEnd; ///< It follows the latest slow update of any widget.

    std::function<void()> m_update;
    QTimer m_timer;
    Clock::time_point m_restEnd;
    bool m_isSlow = false;
};

} // namespace stopline::app

#include "gdbmi/base/tasks/call_after.h"

#include <QCoreApplication>
#include <QPointer>
#include <QTimer>

#include <algorithm>
#include <map>

namespace stopline {

namespace {

class DelayQueue : public QTimer {
  public:
    explicit DelayQueue(QObject* parent) : QTimer(parent) {
        setSingleShot(true);
        setTimerType(Qt::PreciseTimer);
        callOnTimeout(this, &DelayQueue::callDue);
    }

    void add(std::chrono::milliseconds delay, QObject* context, std::function<void()> call) {
        const auto added = m_calls.emplace(Clock::now() + delay, Call{context, std::move(call)});
        if (added == m_calls.begin() || !isActive()) {
            waitForFirst();
        }
    }

  private:
    using Clock = std::chrono::steady_clock;
    struct Call {
        QPointer<QObject> context;
        std::function<void()> call;
    };

    void waitForFirst() {
        start(std::chrono::ceil<std::chrono::milliseconds>(
            std::max(m_calls.begin()->first - Clock::now(), Clock::duration::zero())));
    }

    /// Calls that are added meanwhile wait for the next turn of the event loop.
    void callDue() {
        for (const Clock::time_point now = Clock::now(); !m_calls.empty() && m_calls.begin()->first < now;) {
            const Call next = std::move(m_calls.extract(m_calls.begin()).mapped());
            if (next.context) {
                next.call();
            }
        }
        if (!m_calls.empty()) {
            waitForFirst();
        }
    }

    std::multimap<Clock::time_point, Call> m_calls;
};

} // namespace

void callAfter(std::chrono::milliseconds delay, QObject* context, std::function<void()> call) {
    static QPointer<DelayQueue> queue;
    if (!queue) {
        queue = new DelayQueue(QCoreApplication::instance());
    }
    queue->add(delay, context, std::move(call));
}

} // namespace stopline

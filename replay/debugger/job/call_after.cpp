#include "replay/debugger/job/call_after.h"

#include <QCoreApplication>
#include <QDeadlineTimer>
#include <QPointer>
#include <QTimer>

#include <deque>
#include <map>

namespace stopline::replay {

namespace {

class DelayQueue : public QTimer {
  public:
    explicit DelayQueue(QObject* parent) : QTimer(parent) {
        setSingleShot(true);
        setTimerType(Qt::PreciseTimer);
        callOnTimeout(this, &DelayQueue::callDue);
    }

    void add(std::chrono::milliseconds delay, QObject* context, std::function<void()> call) {
        m_calls.push_back({QDeadlineTimer(delay, Qt::PreciseTimer), context, std::move(call)});
        if (!isActive()) {
            start(int(m_calls.front().due.remainingTime()));
        }
    }

  private:
    struct Call {
        QDeadlineTimer due;
        QPointer<QObject> context;
        std::function<void()> call;
    };

    void callDue() {
        while (!m_calls.empty() && m_calls.front().due.hasExpired()) {
            const Call next = std::move(m_calls.front());
            m_calls.pop_front();
            if (next.context) {
                next.call();
            }
        }
        if (!m_calls.empty()) {
            start(int(m_calls.front().due.remainingTime()));
        }
    }

    std::deque<Call> m_calls;
};

} // namespace

void callAfter(std::chrono::milliseconds delay, QObject* context, std::function<void()> call) {
    static std::map<std::chrono::milliseconds, QPointer<DelayQueue>> queues;
    QPointer<DelayQueue>& queue = queues[delay];
    if (!queue) {
        queue = new DelayQueue(QCoreApplication::instance());
    }
    queue->add(delay, context, std::move(call));
}

} // namespace stopline::replay

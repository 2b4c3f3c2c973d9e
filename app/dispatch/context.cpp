#include "app/dispatch/context.h"

#include "app/dispatch/verb_freeze.h"
#include "app/dispatch/window_link.h"
#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

Context::Context(Dispatcher& owner, ScriptLine given)
    : dispatcher(owner), session(owner.session()), line(std::move(given)) {
    m_timer.setSingleShot(true);
    m_timer.setTimerType(Qt::PreciseTimer);
    connect(&m_timer, &QTimer::timeout, this, &Context::resume);
}

void Context::print(RankId rank, const QString& text) {
    print(u"[%1] %2"_s.arg(rankText(rank), text));
}

void Context::warn(const QString& text) const {
    if (options().warn) {
        options().warn(text);
    }
}

QString Context::tidy(QString text) const {
    if (!options().verbose && !options().interactive) {
        static const QRegularExpression address(u"0x[0-9a-f]{6,}"_s);
        text.replace(address, u"0x…"_s);
    }
    return text;
}

void Context::showPanel(const QString& name, const QString& text, const QVector<RankId>& ranks) const {
    if (options().window != nullptr) {
        options().window->showPanel(name, text, ranks);
    }
}

Error Context::timedOut() const {
    const QString text = u"not so after %1 s"_s.arg(std::chrono::duration<double>(*limit()).count());
    const QString operation = session.control().operation();
    return timeout(operation.isEmpty() ? text : text + u"; under way: "_s + operation);
}

// A posted event would not do: after one, Qt goes to sleep before it returns to runToEnd().
void Context::wake() {
    if (!std::exchange(m_woken, true)) {
        m_timer.start(0);
    }
}

void Context::cancel(const Error& error) {
    m_cancellation = error;
    if (m_onCancel) {
        m_onCancel();
    }
    wake();
}

Future<> Context::nextWake(QDeadlineTimer deadline) {
    constexpr qint64 kLongestTimerMs = std::numeric_limits<int>::max();
    STOPLINE_ASSERT(!isWaiting(), "a handler has one wait at a time");
    if (!m_woken && deadline.isForever()) {
        m_timer.stop();
    } else if (!m_woken) {
        m_timer.start(int(std::min(deadline.remainingTime(), kLongestTimerMs)));
    }
    Future<> woken;
    m_resume = woken.handler();
    return woken;
}

void Context::resume() {
    m_woken = false;
    if (isWaiting() && !verbsAreFrozen) {
        std::exchange(m_resume, nullptr)();
    }
}

Task<> Context::until(Condition condition) {
    const bool met = co_await untilAtMost(std::move(condition), limit());
    co_return met ? Status(Unit{}) : timedOut();
}

Task<> Context::until(Condition condition, Error late) {
    const bool met = co_await untilAtMost(std::move(condition), limit());
    co_return met ? Status(Unit{}) : late;
}

Task<bool> Context::untilAtMost(Condition condition, Limit most) {
    const QDeadlineTimer never(QDeadlineTimer::Forever);
    QDeadlineTimer deadline = never;
    while (!m_cancellation) {
        if (condition()) {
            co_return true;
        }
        if (tracker().asking()) {
            deadline = never;
        } else if (most && deadline.isForever()) {
            deadline = QDeadlineTimer(*most);
        }
        if (deadline.hasExpired()) {
            co_return false;
        }
        Future<> woken = nextWake(deadline);
        co_await woken;
    }
    co_return *m_cancellation;
}

Task<> Context::sleep(std::chrono::milliseconds duration) {
    const QDeadlineTimer end(duration);
    while (!m_cancellation && !end.hasExpired()) {
        Future<> woken = nextWake(end);
        co_await woken;
    }
    co_return m_cancellation ? Status(*m_cancellation) : Status(Unit{});
}

} // namespace stopline::app

#include "app/dispatch/waiter.h"

namespace stopline::app {

Waiter::Wait::Wait(Waiter& waiter, Condition condition, Limit limit, std::function<Error()> error)
    : m_waiter(waiter), m_condition(std::move(condition)), m_limit(limit), m_error(std::move(error)) {}

void Waiter::Wait::await_suspend(std::coroutine_handle<> task) {
    m_task = task;
    m_waiter.m_wait = this;
    m_waiter.restartDeadline();
}

Waiter::Waiter(Condition paused) : m_paused(std::move(paused)) {
    m_timer.setSingleShot(true);
}

void Waiter::setDriver(const std::function<void()>& due) {
    connect(&m_timer, &QTimer::timeout, this, due);
}

void Waiter::wake() {
    if (!m_timer.isActive() || m_timer.interval() != 0) {
        m_timer.start(0);
    }
}

void Waiter::restartDeadline() {
    m_deadline = m_wait->m_limit ? QDeadlineTimer(*m_wait->m_limit) : QDeadlineTimer(QDeadlineTimer::Forever);
}

void Waiter::advance(std::optional<Error>& failure) {
    constexpr int kPollMs = 20;
    while (m_wait != nullptr && !failure) {
        m_wait->m_met = m_wait->m_condition();
        if (!m_wait->m_met && m_paused && m_paused()) {
            restartDeadline();
        }
        if (!m_wait->m_met && !m_deadline.hasExpired()) {
            if (!m_timer.isActive()) {
                m_timer.start(kPollMs);
            }
            return;
        }
        if (!m_wait->m_met && m_wait->m_error) {
            failure = m_wait->m_error();
        } else {
            std::exchange(m_wait, nullptr)->m_task.resume();
        }
    }
}

void Waiter::stop() {
    m_wait = nullptr;
    m_timer.stop();
}

} // namespace stopline::app

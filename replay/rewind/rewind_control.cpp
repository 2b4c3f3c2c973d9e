#include "replay/rewind/rewind_control.h"

#include <utility>

namespace stopline::replay {

void RewindControl::add(std::unique_ptr<Rewinder> rewinder) {
    connect(rewinder.get(), &Rewinder::started, this, &RewindControl::started);
    connect(rewinder.get(), &Rewinder::progressed, this, &RewindControl::progressed);
    connect(rewinder.get(), &Rewinder::silent, this, &RewindControl::silent);
    connect(rewinder.get(), &Rewinder::finished, this,
            [this, from = rewinder.get()](const RewindOutcome& outcome) {
                if (from == m_active) {
                    finish(outcome);
                }
            });
    connect(rewinder.get(), &Rewinder::declined, this, [this, from = rewinder.get()](const QString& why) {
        if (from == m_active) {
            m_reasons << why;
            m_request.allStopped = false; // ranks may have moved
            startNext();
        }
    });
    m_rewinders.insert(m_rewinders.begin(), std::move(rewinder));
}

RewindControl::State RewindControl::state() const {
    return m_state == State::Surveying && m_survey.expired() ? State::Idle : m_state;
}

std::function<void()> RewindControl::survey(std::function<void()> then) {
    const auto token = std::make_shared<bool>();
    m_survey = token;
    m_state = State::Surveying;
    return [this, token, next = std::move(then)] {
        if (m_survey.lock() == token && cancelSurvey()) {
            next();
        }
    };
}

bool RewindControl::cancelSurvey() {
    if (state() != State::Surveying) {
        return false;
    }
    m_survey.reset();
    m_state = State::Idle;
    return true;
}

void RewindControl::start(const RewindRequest& request) {
    m_request = request;
    m_next = 0;
    m_reasons.clear();
    startNext();
}

void RewindControl::cancel(const QString& why) {
    if (m_active != nullptr) {
        m_next = m_rewinders.size(); // no fallback after a cancel
        m_active->cancel(why);
    }
}

void RewindControl::reset() {
    m_state = State::Idle;
    if (Rewinder* rewinder = std::exchange(m_active, nullptr)) {
        rewinder->abandon();
    }
}

void RewindControl::startNext() {
    while (m_next < m_rewinders.size()) {
        Rewinder* rewinder = m_rewinders[m_next++].get();
        const QString why = rewinder->whyNot(m_request);
        if (why.isEmpty()) {
            m_active = rewinder;
            m_state = State::Moving;
            rewinder->start(RewindRequest(m_request)); // a copy: its signals may start another rewind
            return;
        }
        m_reasons << why;
    }
    RewindOutcome refused;
    refused.text = m_reasons.join(QStringLiteral("; "));
    refused.refused = true;
    refused.restartReason = m_reasons.value(0);
    finish(refused);
}

void RewindControl::finish(const RewindOutcome& outcome) {
    m_active = nullptr;
    m_state = State::Arriving;
    emit finished(outcome);
}

} // namespace stopline::replay

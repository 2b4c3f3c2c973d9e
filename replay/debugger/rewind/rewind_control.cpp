#include "replay/debugger/rewind/rewind_control.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "gdbmi/debuginfo/function_names.h"

#include <typeinfo>
#include <utility>

namespace stopline::replay {

namespace {

std::string classOfRewinder(const Rewinder& rewinder) {
    return debuginfo::readableFunctionName(std::string("_Z") + typeid(rewinder).name());
}

std::string eventsOfTargets(const std::vector<Target>& targets) {
    std::string text;
    for (const Target& target : targets) {
        text += diagnostics::joinText(" ", target.place.event.value(),
                                      target.mark.kind != Mark::Kind::Event ? "+" : "");
    }
    return text;
}

} // namespace

void RewindControl::follow(Rewinder& rewinder) {
    connect(&rewinder, &Rewinder::started, this, &RewindControl::started);
    connect(&rewinder, &Rewinder::progressed, this, &RewindControl::progressed);
    connect(&rewinder, &Rewinder::silent, this, &RewindControl::silent);
    connect(&rewinder, &Rewinder::finished, this, [this, from = &rewinder](const RewindOutcome& outcome) {
        if (from == m_active) {
            finish(outcome);
        }
    });
    connect(&rewinder, &Rewinder::declined, this, [this, from = &rewinder](const QString& why) {
        if (from == m_active) {
            STOPLINE_LOG("rewind: ", classOfRewinder(*from), " gives up: ", why.toStdString());
            m_reasons << why;
            m_request.allStopped = false; // ranks may have moved
            startNext();
        }
    });
}

void RewindControl::add(std::unique_ptr<Rewinder> rewinder) {
    follow(*rewinder);
    m_rewinders.insert(m_rewinders.begin(), std::move(rewinder));
}

RewindControl::State RewindControl::state() const {
    return m_state == State::Surveying && m_survey.expired() ? State::Idle : m_state;
}

std::function<void()> RewindControl::survey(std::function<void()> then) {
    STOPLINE_ASSERT(!moving(), "no survey begins while ranks move");
    STOPLINE_LOG("rewind: surveying");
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
    STOPLINE_ASSERT(!moving() && m_active == nullptr, "one rewind is under way at a time");
    STOPLINE_ASSERT(request.from.size() == request.to.size(), "each rank has an origin and a target");
    STOPLINE_LOG("rewind: from", eventsOfTargets(request.from), " to", eventsOfTargets(request.to));
    m_request = request;
    m_next = 0;
    m_reasons.clear();
    startNext();
}

void RewindControl::startWith(Rewinder& rewinder, const RewindRequest& request) {
    STOPLINE_ASSERT(!moving() && m_active == nullptr, "one rewind is under way at a time");
    STOPLINE_LOG("rewind: ", classOfRewinder(rewinder), " goes to", eventsOfTargets(request.to));
    m_request = request;
    m_next = m_rewinders.size();
    m_reasons.clear();
    m_active = &rewinder;
    m_state = State::Moving;
    rewinder.start(request);
}

void RewindControl::cancel(const CancelReason& why) {
    if (m_active != nullptr) {
        STOPLINE_LOG("rewind: cancelled: ", why.text().toStdString());
        m_next = m_rewinders.size(); // no fallback after a cancel
        m_active->cancel(why);
    }
}

void RewindControl::reset() {
    STOPLINE_ASSERT(moving() == (m_active != nullptr), "a rewinder is active exactly while ranks move");
    m_state = State::Idle;
    if (Rewinder* rewinder = std::exchange(m_active, nullptr)) {
        rewinder->abandon();
    }
}

void RewindControl::startNext() {
    while (m_next < m_rewinders.size()) {
        Rewinder* rewinder = m_rewinders[m_next++].get();
        const QString why = rewinder->whyNot(m_request);
        STOPLINE_LOG("rewind: ", classOfRewinder(*rewinder),
                     why.isEmpty() ? " accepts" : " refuses: ", why.toStdString());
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
    STOPLINE_ASSERT(!(outcome.ok && outcome.refused), "a refused rewind has not succeeded");
    STOPLINE_ASSERT(outcome.arrivals.empty() || outcome.arrivals.size() >= m_request.to.size(),
                    "all ranks arrive, or none");
    STOPLINE_LOG("rewind: ", outcome.ok ? "arrived " : "failed ", outcome.text.toStdString());
    m_active = nullptr;
    m_state = State::Arriving;
    emit finished(outcome);
}

} // namespace stopline::replay

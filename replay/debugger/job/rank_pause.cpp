#include "replay/debugger/job/rank_pause.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/tasks/call_after.h"
#include "gdbmi/gdb/rank_conditions.h"
#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/link/agent_socket.h"

#include <QPointer>

namespace stopline::replay {

namespace {

/// After this time, a breakpoint's condition in the rank may have swallowed the signal.
constexpr std::chrono::milliseconds kLostStop{250};
/// gdb stops all threads with SIGSTOP when one of them forks or starts a thread, and the kernel merges the
/// pause's signal with that one. After this time, the signal is sent once more.
constexpr std::chrono::milliseconds kMergedStop{1000};
/// After this time, the user learns who has not reported the stop.
constexpr std::chrono::milliseconds kStopPatience{3000};
/// The agent gets the last part of that time for an answer.
constexpr std::chrono::milliseconds kAgentAnswer{1000};

} // namespace

void RankPause::doWork(const std::function<void()>& done) {
    STOPLINE_ASSERT(isForWork(), "the pause has work");
    m_isWorking = true;
    const std::vector<Work> all = std::exchange(m_work, {});
    const auto finishOne = [this, done, remaining = std::make_shared<int>(int(all.size()))] {
        if (--*remaining <= 0) {
            m_isWorking = false;
            done();
        }
    };
    for (const Work& work : all) {
        work(finishOne);
    }
}

bool RankPause::takeSignal() {
    if (!hasSignal()) {
        return false;
    }
    --m_signals;
    return true;
}

void RankPause::sendSignal() {
    expectSignal();
    m_process.link()->stopRank();
    // Neither the agent nor gdb gets a request that it could leave unanswered, so only time shows a failure.
    const int request = ++m_lastRequest;
    callAfter(kLostStop, this, [this, request] {
        if (awaits(request) && !m_process.tracedByAgent()) {
            stopAtCondition();
        }
    });
    callAfter(kMergedStop, this, [this, request] {
        if (awaits(request) && !m_process.tracedByAgent()) {
            expectSignal(); // the first signal may still come too
            m_process.link()->stopRank();
        }
    });
    watchForSilence(request);
}

void RankPause::watchForSilence(int request) {
    callAfter(kStopPatience - kAgentAnswer, this, [this, request] {
        if (awaits(request) && agent::AgentSocket::isInputDelayed()) {
            watchForSilence(request);
        } else if (awaits(request)) {
            askAgent(request);
        }
    });
}

bool RankPause::awaits(int request) const {
    return request == m_lastRequest && hasSignal() && isWanted() && !m_process.leaving() &&
           m_process.view().phase != RankPhase::Failed;
}

void RankPause::stopAtCondition() {
    mi::RankConditions* conditions = m_process.gdb()->conditions();
    if (conditions != nullptr && conditions->stopAtNextHit()) {
        expectSignal(); // the first signal may still come too
    }
}

void RankPause::askAgent(int request) {
    struct Question {
        bool isAnswered = false;
        bool isOverdue = false;
    };
    const auto question = std::make_shared<Question>();
    m_process.link()->pull([self = QPointer(this), request, question](bool ok) {
        question->isAnswered = ok;
        if (self && ok && question->isOverdue) {
            self->watchForSilence(request); // The stop may still fail to come.
            self->m_onLateAnswer();
        }
    });
    callAfter(kAgentAnswer, this, [this, request, question] {
        if (awaits(request) && agent::AgentSocket::isInputDelayed()) {
            watchForSilence(request);
        } else if (awaits(request)) {
            question->isOverdue = true;
            m_onSilence(question->isAnswered);
        }
    });
}

} // namespace stopline::replay

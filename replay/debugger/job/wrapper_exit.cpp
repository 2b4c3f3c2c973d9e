#include "replay/debugger/job/wrapper_exit.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/processor/interrupted_wait.h"
#include "replay/debugger/job/frames/own_frames.h"
#include "replay/debugger/job/rank_process.h"

#include <chrono>

namespace stopline::replay {

namespace {

/// A wrapper that takes longer is paused where it is.
constexpr std::chrono::milliseconds kWrapperPatience{1000};
constexpr int kWrapperFrames = 48;

} // namespace

WrapperExit::WrapperExit(RankProcess& process, Driver driver)
    : m_process(process), m_driver(std::move(driver)) {
    m_patience.setSingleShot(true);
    m_patience.setInterval(kWrapperPatience);
    connect(&m_patience, &QTimer::timeout, this, [this] {
        if (!m_process.leaving()) {
            m_driver.pauseAgain();
        }
    });
}

/// A stop inside an MPI call or at a hold is named by its event, and a rank without gdb cannot finish a
/// frame.
bool WrapperExit::mayBeNeeded() const {
    const agent::RankStatus& status = m_process.link()->status();
    const bool isAtEvent =
        m_process.insideCall() || m_process.view().place.inside || status.inHold || status.atGate;
    return !m_process.view().past && !m_process.tracedByAgent() && !m_process.isFinalState() && !isAtEvent &&
           status.replay.calls != 0 && mayBeInWrapper(m_process.lastStop().frame);
}

void WrapperExit::begin() {
    STOPLINE_ASSERT(!isUnderWay(), "a pause leaves one wrapper");
    if (!mayBeNeeded()) {
        m_driver.stay();
        return;
    }
    m_process.gdb()->stack(
        m_process.thread(), kWrapperFrames, [this](const Result<QVector<mi::Frame>>& frames) {
            if (m_process.ended()) {
                return;
            }
            const auto level = frames ? levelOfRunningWrapper(frames.value()) : std::nullopt;
            if (level) {
                leaveUnlessWaiting(*level);
            } else {
                m_driver.stay();
            }
        });
}

void WrapperExit::leaveUnlessWaiting(int level) {
    const auto decide = [this, level](const Result<quint64>& sign) {
        if (m_process.ended()) {
            return;
        }
        if (!sign || processor::showsInterruptedWait(sign.value())) {
            m_driver.stay();
            return;
        }
        m_pause = m_process.lastStop();
        m_patience.start();
        m_driver.finishFrame(level);
    };
    m_process.gdb()->readNumber(QLatin1StringView(processor::kSignOfWait), m_process.thread(), 0, decide);
}

mi::StopEvent WrapperExit::end(const mi::StopEvent& stop) {
    mi::StopEvent pause = m_pause.value_or(stop);
    cancel();
    if (stop.cause != mi::StopCause::FunctionFinished && stop.cause != mi::StopCause::Unknown) {
        return stop;
    }
    // Like any pause, and unlike a step, this need not be the first visit of its address.
    pause.frame = stop.frame;
    return pause;
}

void WrapperExit::cancel() {
    m_pause.reset();
    m_patience.stop();
}

} // namespace stopline::replay

#include "replay/debugger/job/wrapper_exit.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/processor/interrupted_wait.h"
#include "replay/debugger/job/agent_tracer.h"
#include "replay/debugger/job/clients/peeker.h"
#include "replay/debugger/job/frames/own_frames.h"
#include "replay/debugger/job/rank_process.h"

#include <chrono>

namespace stopline::replay {

namespace {

/// A wrapper that takes longer is paused where it is.
constexpr std::chrono::milliseconds kWrapperPatience{1000};
constexpr int kWrapperFrames = 48;

} // namespace

void findBusyWrapper(RankProcess& process, const std::function<void(std::optional<int>)>& handler) {
    const auto takeStack = [&process, handler](const Result<QVector<mi::Frame>>& frames) {
        const auto level = frames && !process.ended() ? levelOfRunningWrapper(frames.value()) : std::nullopt;
        // The library's signal handler takes a checkpoint, and waits only for that.
        if (!level || isSignalFrame(frames.value()[*level])) {
            handler(level);
            return;
        }
        process.gdb()->readNumber(QLatin1StringView(processor::kSignOfWait), process.thread(), 0,
                                  [level, handler](const Result<quint64>& sign) {
                                      const bool isBusy =
                                          sign && !processor::showsInterruptedWait(sign.value());
                                      handler(isBusy ? level : std::nullopt);
                                  });
    };
    process.gdb()->stack(process.thread(), kWrapperFrames, takeStack);
}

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

/// A stop inside an MPI call or at a hold is named by its event.
bool WrapperExit::mayBeNeeded() const {
    const agent::RankStatus& status = m_process.link()->status();
    const bool isAtEvent =
        m_process.insideCall() || m_process.view().place.inside || status.inHold || status.atGate;
    if (m_process.view().past || m_process.isFinalState() || isAtEvent || status.replay.calls == 0) {
        return false;
    }
    return m_process.tracedByAgent() ? m_process.lacksGdb() && m_process.tracer()->mayBeInWrapper()
                                     : mayBeInWrapper(m_process.lastStop().frame);
}

void WrapperExit::begin() {
    STOPLINE_ASSERT(!isUnderWay(), "a pause leaves one wrapper");
    if (!mayBeNeeded()) {
        m_driver.stay();
    } else if (m_process.tracedByAgent()) {
        beginWithAgent();
    } else {
        beginWithGdb();
    }
}

void WrapperExit::beginWithAgent() {
    if (m_peeker == nullptr) {
        m_peeker = new Peeker(m_process, m_process);
    }
    m_peeker->stackAtReport([this](const QVector<mi::Frame>& frames) {
        if (m_process.ended()) {
            return;
        }
        const std::optional<quint64> address = addressAfterWrapper(frames);
        if (address && m_process.lacksGdb()) { // a request may have started gdb meanwhile
            awaitExit();
            m_driver.runTo(*address);
        } else {
            m_driver.stay();
        }
    });
}

void WrapperExit::beginWithGdb() {
    findBusyWrapper(m_process, [this](std::optional<int> level) {
        if (m_process.ended()) {
            return;
        }
        if (level) {
            awaitExit();
            m_driver.finishFrame(*level);
        } else {
            m_driver.stay();
        }
    });
}

void WrapperExit::awaitExit() {
    m_pause = m_process.lastStop();
    m_patience.start();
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

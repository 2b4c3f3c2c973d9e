#include "app/cli/quit_on_signal.h"

#include "app/cli/run_rescue.h"
#include "app/dispatch/verb_freeze.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/launch/signal_relay.h"
#include "replay/debugger/session/api/partial_load_api.h"
#include "replay/debugger/session/api/uses.h"

#include <QPointer>
#include <QSocketNotifier>
#include <QTimer>

#include <array>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <sys/socket.h>
#include <unistd.h>

namespace stopline::app {

namespace {

constexpr int kPatienceMs = 10'000;
std::array<int, 2> channel{-1, -1}; ///< a handler may only write; the event loop reads

std::atomic<bool> hasHungUp{false};
RunRescue* hangUpRescue = nullptr; ///< owned by the session's events
bool rescuesOnTermination = false;

void onSignal(int number) {
    if (number != SIGHUP) {
        std::signal(number, SIG_DFL); // the next one is obeyed at once
    } else if (hasHungUp.exchange(true) || verbsAreFrozen) {
        return; // the shell and the kernel each send one
    }
    verbsAreFrozen = true;
    const char byte = static_cast<char>(number);
    if (::write(channel[0], &byte, 1) != 1) {
        ::_exit(128 + number);
    }
}

[[noreturn]] void leave(replay::Uses<replay::JobApi> session, int number) {
    session.job().closeFiles();
    std::fflush(nullptr);
    std::quick_exit(128 + number); // the prompt restores the terminal
}

void endJobAndLeave(replay::Uses<replay::RankApi, replay::JobApi, replay::ControlApi, replay::RecordingApi> session, int number) {
    if (!session.ranks().jobExists() && !session.ranks().retired()) {
        leave(session, number);
    }
    QObject::connect(session.events(), &replay::SessionEvents::jobEnded, [session, number] { leave(session, number); });
    QTimer::singleShot(kPatienceMs, session.events(), [session, number] { leave(session, number); });
    if (replay::PartialLoadApi* loader = session.recording().partialLoad()) {
        loader->leaveEvents();
    }
    session.control().kill();
}

} // namespace

void rescueOnHangUp(replay::UsesAll session) {
    if (const quint64 bytes = RunRescue::configuredBytes(session); bytes > 0) {
        hangUpRescue = new RunRescue(session, bytes);
        replay::detachLaunchersFromTerminal();
    }
}

void rescueOnTermination() {
    rescuesOnTermination = true;
}

void noteHangUp() {
    onSignal(SIGHUP);
}

void quitOnSignals(replay::Uses<replay::RankApi, replay::JobApi, replay::ControlApi, replay::RecordingApi> session) {
    replay::SignalRelay::start(replay::SignalRelay::Scope::Notifications);
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, channel.data()) != 0) {
        return; // signals then do what they always do
    }
    auto* notifier = new QSocketNotifier(channel[1], QSocketNotifier::Read, session.events());
    QObject::connect(notifier, &QSocketNotifier::activated, notifier, [session] {
        char number = 0;
        if (::read(channel[1], &number, 1) != 1) {
            return;
        }
        if (hangUpRescue != nullptr && number == SIGHUP) {
            hangUpRescue->start(RunRescue::Cause::HangUp, [session] { endJobAndLeave(session, SIGHUP); });
        } else if (hangUpRescue != nullptr && hangUpRescue->isActive()) {
            hangUpRescue->finish(QStringLiteral("another signal ended Stopline"));
        } else if (hangUpRescue != nullptr && number == SIGTERM && rescuesOnTermination) {
            hangUpRescue->start(RunRescue::Cause::Termination, [session] { endJobAndLeave(session, SIGTERM); });
        } else {
            endJobAndLeave(session, number);
        }
    });
    for (const int number : {SIGTERM, SIGHUP, SIGINT}) {
        // One that was ignored when the program was started (nohup) stays so.
        if (std::signal(number, onSignal) == SIG_IGN) {
            std::signal(number, SIG_IGN);
        }
    }
}

} // namespace stopline::app

#include "app/cli/quit_on_signal.h"

#include "app/dispatch/verb_freeze.h"
#include "replay/job/launch/signal_relay.h"
#include "replay/session/api/uses.h"

#include <QPointer>
#include <QSocketNotifier>
#include <QTimer>

#include <array>
#include <csignal>
#include <cstdio>
#include <sys/socket.h>
#include <unistd.h>

namespace stopline::app {

namespace {

constexpr int kPatienceMs = 10'000;
std::array<int, 2> channel{-1, -1}; ///< a handler may only write; the event loop reads

void onSignal(int number) {
    std::signal(number, SIG_DFL); // the next one is obeyed at once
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

} // namespace

void quitOnSignals(replay::Uses<replay::RankApi, replay::JobApi, replay::ControlApi> session) {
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
        if (!session.ranks().jobExists() && !session.ranks().retired()) {
            leave(session, number);
        }
        QObject::connect(session.events(), &replay::SessionEvents::jobEnded, [session, number] { leave(session, number); });
        QTimer::singleShot(kPatienceMs, session.events(), [session, number] { leave(session, number); });
        session.control().kill();
    });
    for (const int number : {SIGTERM, SIGHUP, SIGINT}) {
        // One that was ignored when the program was started (nohup) stays so.
        if (std::signal(number, onSignal) == SIG_IGN) {
            std::signal(number, SIG_IGN);
        }
    }
}

} // namespace stopline::app

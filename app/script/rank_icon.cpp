#include "app/script/rank_icon.h"

#include <csignal>

namespace stopline::app {

using namespace replay;
using viewer::StateIcon;

namespace {

StateIcon iconOfStop(StopWhy why) {
    switch (why) {
    case StopWhy::None:
    case StopWhy::Paused:
    case StopWhy::Start:
        return StateIcon::Paused;
    case StopWhy::Breakpoint:
    case StopWhy::Watchpoint:
        return StateIcon::Breakpoint;
    case StopWhy::Step:
        return StateIcon::Step;
    case StopWhy::Stopline:
        return StateIcon::Stopline;
    case StopWhy::RolledBack:
        return StateIcon::Back;
    case StopWhy::Forwarded:
        return StateIcon::Forward;
    case StopWhy::Signal:
    case StopWhy::Abort:
    case StopWhy::MpiError:
    case StopWhy::ExitNoFinalize:
    case StopWhy::Departure:
        break;
    }
    return StateIcon::Error;
}

StateIcon iconOfExit(const RankView& view) {
    if (view.exitSignal == SIGKILL || view.exitSignal == SIGTERM) {
        return StateIcon::Killed;
    }
    return view.exitSignal != 0 || view.exitCode > 0 ? StateIcon::Error : StateIcon::Finished;
}

} // namespace

StateIcon rankIcon(const RankView& view) {
    if (view.silent) { // its state is as old as its debugger's last answer
        return StateIcon::Waiting;
    }
    switch (view.phase) {
    case RankPhase::NotStarted:
        return StateIcon::None;
    case RankPhase::Starting:
    case RankPhase::Holding:
        return StateIcon::Waiting;
    case RankPhase::Running:
        return view.deadlocked ? StateIcon::Deadlocked : StateIcon::Running;
    case RankPhase::Stopped:
        return iconOfStop(view.why);
    case RankPhase::Exited:
        return iconOfExit(view);
    case RankPhase::Failed:
    case RankPhase::Lost:
        break;
    }
    return StateIcon::Error;
}

RankView withDeadlock(RankView view, const Finding* deadlock) {
    view.deadlocked = deadlock != nullptr && view.phase == RankPhase::Running &&
                      std::ranges::binary_search(deadlock->ranks, view.rank);
    return view;
}

} // namespace stopline::app

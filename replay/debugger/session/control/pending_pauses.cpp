#include "replay/debugger/session/control/pending_pauses.h"

#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/rank_process.h"

#include <QTimer>

#include <algorithm>

namespace stopline::replay {

namespace {

bool isAboutToPause(const RankProcess* rank) {
    return rank->view().phase == RankPhase::Running && rank->pausing();
}

} // namespace

void afterPendingPauses(const std::vector<RankProcess*>& ranks, QObject* context,
                        std::function<void()> done) {
    constexpr std::chrono::seconds kPatience{3};
    if (std::ranges::none_of(ranks, isAboutToPause)) {
        done();
        return;
    }
    auto* timer = new QTimer(context);
    timer->setSingleShot(true);
    timer->callOnTimeout(timer, [timer, done = std::move(done)] {
        timer->deleteLater();
        done();
    });
    timer->start(kPatience);
    // The timer lets the last rank finish its stop before the command resumes it.
    const Countdown all([timer] {
        if (timer->isActive()) {
            timer->start(0);
        }
    });
    for (const RankProcess* rank : ranks) {
        if (isAboutToPause(rank)) {
            all.begin();
            QObject::connect(rank, &RankProcess::phaseChanged, timer, [rank, all, isDue = true]() mutable {
                if (!isAboutToPause(rank) && std::exchange(isDue, false)) {
                    all();
                }
            });
        }
    }
    all();
}

} // namespace stopline::replay

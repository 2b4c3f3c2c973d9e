#include "replay/debugger/job/rank_turns.h"

#include "replay/debugger/job/rank_process.h"

#include <QPointer>
#include <QTimer>

#include <deque>
#include <memory>

namespace stopline::replay {

namespace {

struct RankVisits {
    std::deque<QPointer<RankProcess>> due;
    QPointer<QObject> context;
    std::function<void(RankProcess&)> visit;
};

void visitSomeRanks(const std::shared_ptr<RankVisits>& visits) {
    constexpr int kRanksPerTurn = 256;
    for (int count = 0; count < kRanksPerTurn && visits->context && !visits->due.empty(); ++count) {
        const QPointer<RankProcess> process = visits->due.front();
        visits->due.pop_front();
        if (process) {
            visits->visit(*process);
        }
    }
    if (visits->context && !visits->due.empty()) {
        QTimer::singleShot(0, visits->context, [visits] { visitSomeRanks(visits); });
    }
}

} // namespace

void visitInTurns(const std::vector<RankProcess*>& processes, QObject* context,
                  std::function<void(RankProcess&)> visit) {
    visitSomeRanks(std::make_shared<RankVisits>(RankVisits{
        .due = {processes.begin(), processes.end()}, .context = context, .visit = std::move(visit)}));
}

} // namespace stopline::replay

#include "replay/debugger/job/rank_turns.h"

#include "replay/debugger/job/rank_process.h"

#include <QPointer>
#include <QTimer>

#include <deque>
#include <utility>

namespace stopline::replay {

struct DueVisits {
    std::deque<QPointer<RankProcess>> due;
    QPointer<QObject> context;
    std::function<void(RankProcess&)> visit;
    std::function<void()> done;

    void visitFirst(std::size_t most) {
        for (std::size_t count = 0; count < most && context && !due.empty(); ++count) {
            const QPointer<RankProcess> process = due.front();
            due.pop_front();
            if (process) {
                visit(*process);
            }
        }
        if (context && due.empty() && done) {
            std::exchange(done, nullptr)();
        }
    }
};

namespace {

void visitSomeRanks(const std::shared_ptr<DueVisits>& visits) {
    visits->visitFirst(kRanksPerTurn);
    if (visits->context && !visits->due.empty()) {
        QTimer::singleShot(0, visits->context, [visits] { visitSomeRanks(visits); });
    }
}

} // namespace

void RankTurns::finish() const {
    if (const std::shared_ptr<DueVisits> visits = m_visits.lock()) {
        visits->visitFirst(visits->due.size());
    }
}

RankTurns visitInTurns(const std::vector<RankProcess*>& processes, QObject* context,
                       std::function<void(RankProcess&)> visit, std::function<void()> done) {
    const auto visits = std::make_shared<DueVisits>(DueVisits{.due = {processes.begin(), processes.end()},
                                                              .context = context,
                                                              .visit = std::move(visit),
                                                              .done = std::move(done)});
    visitSomeRanks(visits);
    return RankTurns(visits);
}

} // namespace stopline::replay

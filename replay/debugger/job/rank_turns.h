#pragma once

#include <QObject>

#include <functional>
#include <memory>
#include <vector>

namespace stopline::replay {

class RankProcess;
struct DueVisits;

inline constexpr std::size_t kRanksPerTurn = 256;

/// Refers to the visits of one visitInTurns(). They go on without it.
class RankTurns {
  public:
    RankTurns() = default;
    explicit RankTurns(std::weak_ptr<DueVisits> visits) : m_visits(std::move(visits)) {}

    /// Makes the remaining visits now, if there are any.
    void finish() const;

  private:
    std::weak_ptr<DueVisits> m_visits;
};

/// Visits the processes in their order, a few hundred in each turn of the event loop, so that a command to a
/// large job does not block the window. A smaller job is done before this returns. Processes that have been
/// deleted meanwhile are left out, and the visits end with `context`. `done` follows the last one.
RankTurns visitInTurns(const std::vector<RankProcess*>& processes, QObject* context,
                       std::function<void(RankProcess&)> visit, std::function<void()> done = {});

} // namespace stopline::replay

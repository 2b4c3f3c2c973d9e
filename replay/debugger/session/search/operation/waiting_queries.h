#pragma once

#include "replay/debugger/job/rank_table.h"

#include <QObject>

#include <functional>
#include <list>
#include <memory>

namespace stopline::replay {

/// The queries of a search to saved ranks that are not restored. Restoring a rank may end another, so it
/// begins only when no query is under way. SearchOperation owns it as a child.
class WaitingQueries : public QObject {
  public:
    /// Restores the first of the ranks and as many others as fit, and then calls the function.
    using Restore = std::function<void(const QVector<RankId>&, const std::function<void()>&)>;

    WaitingQueries(QObject& search, const RankTable& ranks, Restore restore)
        : QObject(&search), m_ranks(ranks), m_restore(std::move(restore)) {}

    /// Calls `send` when the rank is restored.
    void add(RankId rank, std::function<void()> send);
    /// Returns true if the rank has a process that is not yet at its place.
    [[nodiscard]] bool isRestoring(RankId rank) const { return m_restoring.contains(rank); }
    /// A query counts as under way while the result exists.
    [[nodiscard]] std::shared_ptr<void> noteSent();
    void clear();

  private:
    struct Query {
        RankId rank;
        std::function<void()> send;
    };

    void restoreLater();
    void restoreNext();
    void sendToRestored();

    const RankTable& m_ranks;
    Restore m_restore;
    std::list<Query> m_waiting;
    QVector<RankId> m_restoring;
    std::weak_ptr<void> m_sent;
};

} // namespace stopline::replay

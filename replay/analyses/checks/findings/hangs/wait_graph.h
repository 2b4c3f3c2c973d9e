#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"

namespace stopline::replay {

/// Ranks that wait for each other, grouped by their call sites. It is a local object of the check that makes
/// the finding: add all ranks, and then call report().
class WaitGraph {
  public:
    /// A rank without `awaited` ranks has ended. Their lists must outlive the graph.
    void add(FindingSide side, std::vector<SharedClause> awaited, const QString& detail = {});
    /// A quicker add() for a rank in the same function and at the same place as the last one. Returns false
    /// if the rank needs a member of its own.
    [[nodiscard]] bool joinLast(RankId rank, const QString& action, const std::vector<SharedClause>& awaited);
    /// Notes that the rank which was added last polls instead of waiting.
    void markPolling() { m_members.back().polls = true; }
    /// `verbs` is "waits" and "wait", or the like. `sentence` has %1 for the list of the groups.
    Finding& report(FindingKind kind, const QString& sentence, const std::pair<QString, QString>& verbs,
                    FindingList& findings);
    /// Returns the awaited ranks in order. Call it after report().
    [[nodiscard]] QVector<RankId> awaited() const;

  private:
    struct Member {
        FindingSide side;
        std::vector<SharedClause> awaited;
        QString detail;
        bool polls = false;
    };
    [[nodiscard]] std::vector<Member> groups() const;
    [[nodiscard]] bool isAwaited(const Member& group) const;

    std::vector<Member> m_members;
    QVector<RankId> m_awaited; ///< report() sets it.
};

} // namespace stopline::replay

#pragma once

#include "replay/findings/evidence/evidence.h"

#include <set>

namespace stopline::replay {

/// Ranks that wait for each other, grouped by their call sites.
class WaitGraph {
  public:
    /// A rank without `awaited` ranks has ended.
    void add(FindingSide side, const QVector<RankId>& awaited, const QString& detail = {});
    /// The rank that was added last polls instead of waiting.
    void markPolling() { m_members.back().polls = true; }
    /// `verbs` is "waits" and "wait", or the like. `sentence` has %1 for the list of the groups.
    Finding& report(FindingKind kind, const QString& sentence, const std::pair<QString, QString>& verbs,
                    FindingList& findings);
    [[nodiscard]] const std::set<RankId>& awaited() const { return m_awaited; }

  private:
    struct Member {
        FindingSide side;
        QVector<RankId> awaited;
        QString detail;
        bool polls = false;
    };
    [[nodiscard]] std::vector<Member> groups() const;
    [[nodiscard]] bool isAwaited(const Member& group) const;

    std::vector<Member> m_members;
    std::set<RankId> m_awaited;
};

} // namespace stopline::replay

#pragma once

#include "replay/model/timeline/timeline.h"
#include "replay/model/timeline/waits/wait_clause.h"

#include <optional>
#include <unordered_map>

namespace stopline::replay {

/// Tells what unfinished calls wait for. It lives for one query, during which the timeline must not change.
/// It owns the rank lists of the clauses that it returns.
class WaitFinder {
  public:
    explicit WaitFinder(const Timeline& timeline) : m_timeline(timeline) {}

    /// Returns the clauses that must all be met before the call can return. The result is empty if it can
    /// return, or nothing is known. A poll counts as the call that would block for its result.
    [[nodiscard]] std::vector<SharedClause> of(CallRef call);
    [[nodiscard]] RankLists& lists() { return m_lists; }
    /// Returns the messages to this rank that have been sent and not received.
    [[nodiscard]] std::span<const Message> unreceived(RankId receiver);

  private:
    const Timeline& m_timeline;
    RankLists m_lists;
    std::optional<std::unordered_map<std::int32_t, std::vector<Message>>> m_unreceived;
};

} // namespace stopline::replay

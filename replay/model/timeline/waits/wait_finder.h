#pragma once

#include "replay/model/timeline/timeline.h"
#include "replay/model/timeline/waits/wait_clause.h"

#include <optional>
#include <unordered_map>

namespace stopline::replay {

/// Tells what unfinished calls wait for. The timeline must not change while it lives, and its clauses end
/// with it.
class WaitFinder {
  public:
    explicit WaitFinder(const Timeline& timeline) : m_timeline(timeline) {}

    /// The call needs all of these. Empty if it can return, or nothing is known. A poll counts as the call
    /// that would block for its result.
    [[nodiscard]] std::vector<SharedClause> of(CallRef call);
    [[nodiscard]] RankLists& lists() { return m_lists; }
    /// The messages to this rank that have been sent and not received.
    [[nodiscard]] std::span<const Message> unreceived(RankId receiver);

  private:
    const Timeline& m_timeline;
    RankLists m_lists;
    std::optional<std::unordered_map<std::int32_t, std::vector<Message>>> m_unreceived;
};

} // namespace stopline::replay

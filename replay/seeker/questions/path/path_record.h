#pragma once

#include "replay/seeker/questions/path/context_sites.h"

namespace stopline::path {

/// The executions of a context's sites in one stretch. It tells those inside the context from those of other
/// callers, and turns any of them into a mark. The sites must outlive it.
class PathRecord {
  public:
    /// The first `entered` levels of calls are under way at the start.
    PathRecord(const std::vector<Site>& sites, std::size_t levels, std::size_t entered);

    /// The following records count from this moment.
    void beginAt(const seek::Mark& moment) { m_starts.emplace_back(m_records.size(), moment); }
    void add(const std::vector<std::uint16_t>& records);

    [[nodiscard]] std::size_t size() const { return m_records.size(); }
    /// Returns the indices of the decisions' sites.
    [[nodiscard]] const std::vector<std::uint16_t>& decisions() const { return m_decisions; }
    /// The executions of the target since the last decision.
    [[nodiscard]] std::uint64_t ordinal() const { return m_ordinal; }
    [[nodiscard]] std::optional<seek::Mark> decisionAt(std::uint64_t index) const;
    /// The target's execution after so many decisions. If there are fewer than `ordinal`, the last one.
    [[nodiscard]] std::optional<seek::Mark> targetAt(std::uint64_t decisions, std::uint64_t ordinal) const;

  private:
    [[nodiscard]] seek::Mark markOf(std::size_t record) const;

    const std::vector<Site>& m_sites;
    std::vector<int> m_open; ///< by level: the calls under way that enter it
    std::vector<std::uint16_t> m_records;
    std::vector<bool> m_inside; ///< one for each record
    std::vector<std::pair<std::size_t, seek::Mark>> m_starts;
    std::vector<std::uint16_t> m_decisions;
    std::uint64_t m_ordinal = 0;
};

} // namespace stopline::path

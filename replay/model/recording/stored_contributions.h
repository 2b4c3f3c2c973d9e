// The contributions to small reductions that a flight recorder has stored. The reader of a recording appends
// them to the rank's value log, where they stand beside its check records.
#pragma once

#include "tracelib/format/logs/contributions.h"

#include <map>
#include <string>
#include <string_view>

namespace stopline::replay {

/// `chunk` holds the contents of a ChunkType::Contributions.
void appendContributions(std::string& values, std::string_view chunk);

/// Looks up a rank's stored contributions by event. It keeps its own copy of them.
class StoredContributions {
  public:
    /// Reads a value log. Damaged entries are left out.
    explicit StoredContributions(std::string_view values);

    [[nodiscard]] bool empty() const { return m_byEvent.empty(); }
    /// Returns the contribution of the call that begins with this event, or null if it was not stored.
    [[nodiscard]] const trace::Contribution* at(std::uint64_t event) const;
    /// Returns a part of that contribution's packed data. The result is empty if that part was not stored.
    [[nodiscard]] std::string bytesAt(std::uint64_t event, std::uint64_t offset, std::size_t count) const;

  private:
    std::map<std::uint64_t, trace::Contribution> m_byEvent;
};

} // namespace stopline::replay

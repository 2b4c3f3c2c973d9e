// The contributions to small reductions that a flight recorder has stored. The reader of a recording appends
// them to the rank's value log, where they stand beside its check records.
#pragma once

#include "tracelib/format/logs/contributions.h"

#include <map>
#include <string>
#include <string_view>

namespace stopline::replay {

/// `chunk` is of ChunkType::Contributions.
void appendContributions(std::string& values, std::string_view chunk);

class StoredContributions {
  public:
    /// Reads a value log. Damaged entries are left out.
    explicit StoredContributions(std::string_view values);

    [[nodiscard]] bool empty() const { return m_byEvent.empty(); }
    /// Of the call that begins with this event; null if it was not stored.
    [[nodiscard]] const trace::Contribution* at(std::uint64_t event) const;
    /// A part of its packed data; empty if that was not stored.
    [[nodiscard]] std::string bytesAt(std::uint64_t event, std::uint64_t offset, std::size_t count) const;

  private:
    std::map<std::uint64_t, trace::Contribution> m_byEvent;
};

} // namespace stopline::replay

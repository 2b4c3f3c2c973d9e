#pragma once

#include "replay/analyses/checks/findings/evidence/call_stack.h"

#include <map>

namespace stopline::replay {

/// The stacks in the check records of one rank. Each has the number of its innermost frame; 0 is none.
/// Evidence owns it.
class RecordedStacks {
  public:
    explicit RecordedStacks(const QByteArray& values);

    /// Returns the number of the stack of the call with this begin event.
    [[nodiscard]] std::uint32_t numberOf(CodeAddress site, std::uint16_t thread, EventIndex begin) const;
    /// Each frame has an address, or a Python line.
    [[nodiscard]] CallStack framesOf(std::uint32_t number) const;

  private:
    struct Frame {
        FindingSource source;
        std::uint32_t caller; ///< The caller's number is lower than the frame's own.
    };
    struct Change {
        EventIndex after;
        std::uint32_t number;
    };

    std::vector<Frame> m_frames{Frame{{}, 0}};
    /// By site and thread. The Python lines of release 0.1 hold for all sites, and stand under site 0.
    std::map<std::pair<CodeAddress, std::uint16_t>, std::vector<Change>> m_changes;
    EventIndex m_end = kNoThreshold; ///< Changes after this event are missing.
};

} // namespace stopline::replay

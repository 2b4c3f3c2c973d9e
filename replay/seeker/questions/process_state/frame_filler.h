#pragma once

#include "replay/seeker/mechanisms/probe/walk.h"
#include "replay/seeker/questions/process_state/memory_differences.h"

namespace stopline::verify {

/// The library fills the stack only after logged calls. Other code leaves bytes there that depend on timing,
/// such as a wait for a lock. Differing variables are therefore filled again whenever their frame is entered.
class FrameFiller {
  public:
    FrameFiller() = default;
    FrameFiller(const MemoryDifferences& differences, std::uint8_t fill);

    /// Runs a probe from the start of a segment to a moment.
    void run(seek::Probe& probe, std::uint64_t segment, const seek::Mark& end) const;

  private:
    struct Target {
        Address entry = 0; ///< of the function
        Address frame = 0;
        Range bytes;
    };
    void walk(seek::Probe& probe, std::uint64_t segment, const seek::Mark& end) const;

    std::vector<Target> m_targets;
    std::uint8_t m_fill = 0;
};

} // namespace stopline::verify

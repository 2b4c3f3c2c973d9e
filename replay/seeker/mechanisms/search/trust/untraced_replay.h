#pragma once

#include "gdbmi/base/process/shared_block.h"
#include "replay/seeker/mechanisms/probe/replays.h"

#include <chrono>

namespace stopline::seek {

/// A past process that examines itself, and so can handle its own faults. It leaves no doubt in the inquiry.
class UntracedReplay {
  public:
    using Duration = std::chrono::nanoseconds;

    UntracedReplay(const Inquiry& inquiry, std::uint64_t lastEvent);

    trace::PastControl* operator->() const { return &*m_block; }
    /// Runs it once, for at most so much processor time. Returns the time that it has used.
    Duration run(const Root& root, Duration most, const std::function<bool()>& isDone) const;

  private:
    const Inquiry& m_inquiry;
    process::SharedBlock<trace::PastControl> m_block{"stopline-probe"};
};

} // namespace stopline::seek

// The other threads of a rank go on while one holds. Two processes can be compared only when they have come
// to rest.
#pragma once

#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/probe/probe.h"
#include "replay/seeker/questions/process_state/process_view.h"

namespace stopline::verify {

struct RestingProbe {
    std::unique_ptr<seek::Probe> probe;
    std::unique_ptr<ProcessView> view;
    bool rests = true; ///< If it is false, a thread went on computing, and has been stopped where it was.
};

/// Lets the other threads of a stopped probe run until each sleeps or spins, and stops them.
[[nodiscard]] RestingProbe bringToRest(std::unique_ptr<seek::Probe> probe, const seek::Inquiry& inquiry);
/// Completes the general registers of a thread that gdb has stopped. They stay as they are if there is none.
[[nodiscard]] RegisterSet withProgramCounter(int pid, RegisterSet registers);
/// Each thread of the live rank that gdb has stopped was sleeping or spinning, except the known ones.
[[nodiscard]] bool otherThreadsRest(const ProcessView& live, const trace::DataControl& control);

} // namespace stopline::verify

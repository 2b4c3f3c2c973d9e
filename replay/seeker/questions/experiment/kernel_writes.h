// The data that the main thread of a rank gives to the kernel for its files.
#pragma once

#include "replay/seeker/questions/experiment/queries.h"

namespace stopline::experiment {

/// `moment` is the call that writes this memory.
using WriteHandler =
    std::function<void(std::uint64_t descriptor, const seek::Mark& moment, const seek::Cell& buffer)>;

/// Visits the writes in the order of the run. A default `until` means the end of the history.
void forEachKernelWrite(const Setup& setup, const seek::Mark& until, const WriteHandler& handler);

} // namespace stopline::experiment

#pragma once

#include "replay/seeker/probe/replays.h"
#include "replay/seeker/translation/code_cache.h"

namespace stopline::translation {

struct ProbeWithCache {
    std::unique_ptr<seek::Probe> probe;
    trace::MemoryControl control;
};

/// A probe at the start of a segment, which has mapped a code cache. Its heap stays as it is.
[[nodiscard]] ProbeWithCache reachWithCodeCache(seek::Replays& replays, std::uint64_t segment);

} // namespace stopline::translation

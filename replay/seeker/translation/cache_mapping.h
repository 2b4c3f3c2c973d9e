#pragma once

#include "replay/seeker/probe/probe.h"
#include "replay/seeker/translation/code_cache.h"

namespace stopline::translation {

/// Has a new probe map a code cache, and runs it to the start of its first segment. Its heap stays as it is.
[[nodiscard]] trace::MemoryControl mapCodeCache(seek::Probe& probe, std::uint64_t firstSegment);

} // namespace stopline::translation

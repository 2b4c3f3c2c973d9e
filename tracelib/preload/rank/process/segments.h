// Tells the agent which shared-memory files the rank has mapped.
#pragma once

#include "tracelib/format/control/segment_list.h"

namespace stopline::preload {

/// `mark` is trace::kMappedBeforeInit or trace::kMappedAfterInit. Allocates nothing and keeps errno.
void listSegments(char mark);
/// Lists one shared-memory object for removal.
void listSegment(const char* name);

} // namespace stopline::preload

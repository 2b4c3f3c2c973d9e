// Since 3.15, CPython times each garbage collection. A debugger's objects change when it collects, so a
// replay reads the clock another number of times there.
#pragma once

namespace stopline::preload {

/// Returns true if the code at `caller` is the interpreter's, and the calling thread runs such a timed
/// collection.
[[nodiscard]] bool isInTimedCollection(const void* caller);

} // namespace stopline::preload

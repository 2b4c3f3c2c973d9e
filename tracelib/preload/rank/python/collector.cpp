#include "tracelib/preload/rank/python/collector.h"

#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/base/thread_state.h"
#include "tracelib/preload/rank/python/frame_reader.h"

#include <dlfcn.h>

namespace stopline::preload {

bool isInTimedCollection(const void* caller) {
    // The runtime's state begins with _Py_DebugOffsets, a table of offsets for debuggers. These are its
    // entries.
    constexpr std::uint64_t kInterpreterOfThread = 200;
    constexpr std::uint64_t kCollectorOfInterpreter = 88;
    constexpr std::uint64_t kCollectingOfCollector = 760;
    if (python.layout.minor != 15 || toWord(caller) < python.codeBegin || toWord(caller) >= python.codeEnd ||
        !python.isLockedByThread()) {
        return false;
    }
    static constinit const void* offsets = nullptr; // guarded by the interpreter's lock
    if (offsets == nullptr) {
        const LibraryScope scope;
        offsets = ownSymbol(RTLD_DEFAULT, "_PyRuntime");
    }
    const auto offset = [](std::uint64_t entry) {
        return FrameReader::member<std::uint64_t>(offsets, entry);
    };
    return offsets != nullptr &&
           FrameReader::member<int>(
               FrameReader::member<void*>(python.runningThread(), offset(kInterpreterOfThread)),
               offset(kCollectorOfInterpreter) + offset(kCollectingOfCollector)) != 0;
}

} // namespace stopline::preload

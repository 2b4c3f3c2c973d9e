#include "tracelib/preload/rank/process/segments.h"
#include "tracelib/preload/base/agent_access.h"
#include "tracelib/preload/base/pages.h"

#include <cstdio>
#include <cstdlib>
#include <fcntl.h>

namespace stopline::preload {

/// Raw system calls bypass this library's own file wrappers.
static void appendSegment(char mark, const char* directory, std::string_view name) {
    char entry[512];
    const int length =
        std::snprintf(entry, sizeof entry, "%c%s%.*s\n", mark, directory, int(name.size()), name.data());
    const char* listPath = std::getenv(trace::kSegmentListVariable);
    if (listPath != nullptr && length < int(sizeof entry)) {
        const long list = openAgentFile(listPath, O_WRONLY | O_APPEND | O_CLOEXEC);
        kernel(SYS_write, list, &entry, length);
        kernel(SYS_close, list);
    }
}

void listSegments(char mark) {
    forEachMapping([mark](const MappedRange&, std::string_view path) {
        if (path.starts_with(trace::kSharedMemoryDirectory)) {
            appendSegment(mark, "", path);
        }
        return 0;
    });
}

void listSegment(const char* name) {
    appendSegment(trace::kMappedAfterInit, trace::kSharedMemoryDirectory, name);
}

} // namespace stopline::preload

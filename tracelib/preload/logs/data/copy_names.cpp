#include "tracelib/preload/logs/data/copy_names.h"

#include "tracelib/files/system.h"
#include "tracelib/preload/base/keep_errno.h"
#include "tracelib/preload/base/kernel.h"
#include "tracelib/preload/logs/data/varied_replay.h"

#include <fcntl.h>

namespace stopline::preload::copies {

std::uint64_t numberOf(const char* path) {
    const KeepErrno keep;
    stopline::files::Path whole;
    if (path[0] == '/') {
        whole << path;
    } else {
        stopline::files::sys::readLink("/proc/self/cwd", whole);
        whole.descend(path);
    }
    const std::uint64_t number = stopline::files::hashOf(whole);
    addLink(pathOf(number), trace::varied::kPathSuffix, whole.c_str());
    return number;
}

stopline::files::Path pathOf(std::uint64_t number) {
    stopline::files::Path copy(variedReplay.folder());
    copy.descend("").hex(number);
    return copy;
}

void addLink(stopline::files::Path copy, const char* suffix, const char* target) {
    kernel(SYS_symlinkat, target, AT_FDCWD, (copy << suffix).c_str());
}

} // namespace stopline::preload::copies

#include "replay/agent/plans/mpi_segments.h"

#include "gdbmi/base/process/descriptors.h"
#include "tracelib/format/control/segment_list.h"

#include <fcntl.h>
#include <fstream>
#include <set>
#include <sys/mman.h>
#include <sys/stat.h>
#include <tuple>
#include <unistd.h>

namespace stopline::agent {

MpiSegments::MpiSegments() : m_list(::memfd_create("mpi-segments", MFD_CLOEXEC)) {
    ::clock_gettime(CLOCK_REALTIME_COARSE, &m_start); // the clock of file times
}

MpiSegments::~MpiSegments() {
    ::close(m_list);
}

std::string MpiSegments::environmentEntry() const {
    return std::string(trace::kSegmentListVariable).append("=").append(process::descriptorPath(m_list));
}

void MpiSegments::remove() const {
    std::ifstream list(process::descriptorPath(m_list));
    std::set<std::string> programs;
    char when = 0;
    for (std::string path; list.get(when) && std::getline(list, path);) {
        if (when == trace::kMappedBeforeInit) {
            programs.insert(path);
        }
        struct statx file {};
        if (programs.contains(path) || !path.starts_with(trace::kSharedMemoryDirectory) ||
            ::statx(AT_FDCWD, path.c_str(), AT_SYMLINK_NOFOLLOW, STATX_BTIME | STATX_CTIME, &file) != 0) {
            continue;
        }
        const statx_timestamp made = (file.stx_mask & STATX_BTIME) != 0 ? file.stx_btime : file.stx_ctime;
        if (std::tie(made.tv_sec, made.tv_nsec) >= std::tie(m_start.tv_sec, m_start.tv_nsec)) {
            ::unlink(path.c_str());
        }
    }
    // The next job may use the same names.
    [[maybe_unused]] const int failed = ::ftruncate(m_list, 0);
}

} // namespace stopline::agent

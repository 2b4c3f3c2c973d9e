#include "replay/agent/containment/file_target.h"

#include "gdbmi/base/process/proc_files.h"

#include <algorithm>
#include <cerrno>
#include <deque>
#include <sys/stat.h>

namespace stopline::containment {

namespace fs = std::filesystem;

namespace {

/// Walks a path as the kernel would for another thread, to which /proc/self means something else.
class PathWalk {
  public:
    using enum FileTarget::State;

    PathWalk(pid_t thread, const fs::path& absolute)
        : m_thread(thread), m_pending(absolute.begin(), absolute.end()) {}

    FileTarget run(Follow follow) {
        constexpr int kMostLinks = 40;
        int links = 0;
        while (!m_pending.empty() && m_at.state == Exists) {
            enterNext();
            const bool followsLink = !m_pending.empty() || follow == Follow::Yes;
            if (m_at.state == Exists && S_ISLNK(m_at.mode) && followsLink) {
                m_at.state = ++links <= kMostLinks ? followLink() : Unknown;
            }
        }
        return m_at;
    }

  private:
    void enterNext() {
        const fs::path name = m_pending.front();
        m_pending.pop_front();
        if (name == "..") {
            m_at.path = m_at.path.parent_path();
        } else if (m_at.path == process::kProcRoot && (name == "self" || name == "thread-self")) {
            m_at.path /= std::to_string(m_thread);
        } else if (!name.empty() && name != ".") {
            m_at.path /= name;
        }
        struct stat status {};
        m_at.state = ::lstat(m_at.path.c_str(), &status) == 0 ? Exists : stateAfter(errno);
        m_at.mode = status.st_mode;
    }

    [[nodiscard]] FileTarget::State stateAfter(int error) const {
        const bool isLast = std::ranges::all_of(m_pending, [](const fs::path& one) { return one.empty(); });
        if (error == ENOENT && isLast) {
            return Absent;
        }
        // A directory that is closed to us can lie above the thread's working directory.
        return error == ENOENT || error == ENOTDIR ? Unreachable : Unknown;
    }

    FileTarget::State followLink() {
        std::error_code error;
        const fs::path target = fs::read_symlink(m_at.path, error);
        if (error) {
            return Unknown;
        }
        // The text of a descriptor's link need not lead to its file.
        struct stat opened {};
        if (m_at.isWithin(process::kProcRoot) && ::stat(m_at.path.c_str(), &opened) == 0 &&
            !fs::exists(m_at.path.parent_path() / target, error)) {
            const bool hasOtherName = target.is_absolute() && opened.st_nlink != 0;
            m_at.mode = opened.st_mode;
            return hasOtherName || !m_pending.empty() ? Unknown : Exists;
        }
        m_at.path = m_at.path.parent_path();
        m_pending.insert(m_pending.begin(), target.begin(), target.end());
        return Exists;
    }

    pid_t m_thread;
    std::deque<fs::path> m_pending;
    FileTarget m_at{Exists};
};

} // namespace

FileTarget FileTarget::find(const SystemCall& call, int directory, const std::string& path, Follow follow) {
    const fs::path start = call.linkOf(directory);
    if (path.empty()) {
        return PathWalk(call.thread, start).run(Follow::Yes);
    }
    return PathWalk(call.thread, start / path).run(follow);
}

bool FileTarget::isWithin(const fs::path& folder) const {
    return std::mismatch(folder.begin(), folder.end(), path.begin(), path.end()).first == folder.end();
}

} // namespace stopline::containment

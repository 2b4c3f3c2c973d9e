// The file system as one execution sees it. The first run sees the real files. A replay sees its private
// files, then the journaled originals, then the real files.
#pragma once

#include "tracelib/files/journal.h"
#include "tracelib/preload/base/keep_errno.h"

#include <atomic>

namespace stopline::preload::files {

using namespace stopline::files;

/// A file as the execution sees it.
struct Node {
    enum class Place : std::uint8_t {
        Real,
        Original, ///< The journal describes it.
        Private,  ///< It lies in this execution's layer.
    };
    Place place = Place::Real;
    FileState state;

    [[nodiscard]] bool exists() const { return state.exists(); }
    [[nodiscard]] bool isDirectory() const { return S_ISDIR(state.mode); }
    /// Returns true for a device, a pipe or a socket.
    [[nodiscard]] bool isSpecial() const {
        return exists() && !isDirectory() && !S_ISREG(state.mode) && !S_ISLNK(state.mode);
    }
};

enum class Follow : bool { No, Yes };

struct Resolved {
    Path path; ///< The path is canonical.
    Node node;
    int error = 0;       ///< errno. A missing last component is no error.
    bool exempt = false; ///< It belongs to the kernel, to MPI or to Stopline.
};

/// Returns whether a call that failed with this errno may have left a file incomplete.
inline bool isDataLoss(int error) {
    return error == ENOSPC || error == EDQUOT || error == EFBIG || error == EIO;
}

/// Suspends the view for this thread. It surrounds libc functions that reach our open or unlink only where
/// they live outside libc.so, as before glibc 2.34.
class ViewSuspension {
  public:
    ViewSuspension();
    ~ViewSuspension();
    ViewSuspension(const ViewSuspension&) = delete;
    ViewSuspension& operator=(const ViewSuspension&) = delete;
};

/// Resolves the program's paths for its execution, and prepares their changes. A process has at most one,
/// which current() and instance() return.
class View {
  public:
    /// Returns null when files are not protected, inside MPI_Init, in a past process, and while suspended.
    static View* current();
    /// Returns null only when files are not protected.
    static View* instance();
    /// Works like current(), but also returns null in the first run.
    static View* redirecting() {
        View* view = current();
        return view != nullptr && view->redirects() ? view : nullptr;
    }

    explicit View(const Settings& settings);
    [[nodiscard]] const Store& store() const { return m_store; }
    [[nodiscard]] bool redirects() const { return m_store.settings().run != 0; }
    [[nodiscard]] const Layer& layer() const { return m_own; }
    [[nodiscard]] bool isExempt(std::string_view path) const;

    /// Walks `path` as the kernel would, relative to the descriptor `directory`.
    void resolve(int directory, const char* path, Follow follow, Resolved& result) const;
    /// Finds the path that a descriptor or AT_FDCWD stands for.
    bool pathOf(int fd, Path& path) const;
    /// `inRealDirectory` spares the check that the real file is not reached through a symbolic link.
    [[nodiscard]] Node find(const Path& path, bool inRealDirectory = false) const;
    [[nodiscard]] StorePath privatePath(const Path& path) const { return m_store.entry(m_own.files(), path); }
    /// Replaces `path` by the file to read. Returns 0 or errno.
    int locate(Path& path, const Node& node) const;

    /// Prepares a change: the first run journals the file, other executions make a private copy. Returns 0 or
    /// errno.
    int beforeChange(const Path& path, const Node& node, Change change, int readable = -1);
    /// Call it when the old contents are gone, so that it no longer matters whether they were right.
    void afterDiscard(const Path& path) const;
    void afterRename(const Path& from, const Path& to) const;
    void noteCreated(const Path& path);
    void noteRead(const Path& path, const Node& node) const;
    void noteDevice(const Path& path) const;
    /// Keeps a replay that ran out of space from replacing the real files.
    void noteWriteError(int error) const;

  private:
    [[nodiscard]] std::optional<FileState> liveChange(const Path& path) const;
    [[nodiscard]] std::optional<Node> findPrivate(const Path& path) const;
    bool readTarget(const Path& path, const Node& node, Path& target) const;
    int followLink(Resolved& link, std::string_view rest, Path& pending) const;
    [[nodiscard]] int makePrivate(const Path& path, const Node& node, bool withContents) const;
    [[nodiscard]] bool copyRegular(const Path& path, const Node& node, bool withContents) const;
    [[nodiscard]] bool detachPublished(const Path& path, std::uint64_t inode, Change change) const;

    Store m_store;
    Journal m_journal{m_store};
    Layer m_own;
    std::uint32_t m_writer;       ///< It identifies this process.
    StorePath m_sessionDirectory; ///< This is the launcher's session directory.
};

} // namespace stopline::preload::files

// The file system as one execution sees it. The first run sees the real files. A replay sees its private
// files, then the journaled originals, then the real files. A past process puts its own private files on top
// of either.
#pragma once

#include "tracelib/files/journal.h"

#include <atomic>

namespace stopline::preload::files {

using namespace stopline::files;

/// A file as the execution sees it.
struct Node {
    enum class Place : std::uint8_t {
        Real,
        Original, ///< described by the journal
        Private,  ///< in this execution's layer
        LiveJob,  ///< in the layer of the replay that this past process was forked from
    };
    Place place = Place::Real;
    FileState state;
    bool exact = true; ///< false: a past process saw other contents at this point

    [[nodiscard]] bool exists() const { return state.exists(); }
    [[nodiscard]] bool isDirectory() const { return S_ISDIR(state.mode); }
    /// A device, pipe or socket.
    [[nodiscard]] bool isSpecial() const {
        return exists() && !isDirectory() && !S_ISREG(state.mode) && !S_ISLNK(state.mode);
    }
};

enum class Follow : bool { No, Yes };

struct Resolved {
    Path path; ///< canonical
    Node node;
    int error = 0;       ///< errno. A missing last component is no error.
    bool exempt = false; ///< it belongs to the kernel, to MPI or to Stopline
};

/// Keeps errno across the library's own work.
class KeepErrno {
  public:
    KeepErrno() = default;
    ~KeepErrno() { errno = m_saved; }
    KeepErrno(const KeepErrno&) = delete;
    KeepErrno& operator=(const KeepErrno&) = delete;

  private:
    int m_saved = errno;
};

/// Whether a call that failed with this errno may have left a file incomplete.
inline bool isDataLoss(int error) {
    return error == ENOSPC || error == EDQUOT || error == EFBIG || error == EIO;
}

class View {
  public:
    /// Null when files are not protected, and inside MPI_Init.
    static View* current();
    /// The same, but also inside MPI_Init.
    static View* instance();
    /// Null also in the first run.
    static View* redirecting() {
        View* view = current();
        return view != nullptr && view->redirects() ? view : nullptr;
    }

    explicit View(const Settings& settings);
    [[nodiscard]] const Store& store() const { return m_store; }
    [[nodiscard]] bool isPast() const { return m_past != 0; }
    [[nodiscard]] bool redirects() const { return isPast() || isReplay(); }
    [[nodiscard]] const Layer& layer() const { return m_own; }
    [[nodiscard]] const Layer& liveLayer() const { return m_live; }
    [[nodiscard]] bool isExempt(std::string_view path) const;

    /// Walks `path` as the kernel would, relative to the descriptor `directory`.
    void resolve(int directory, const char* path, Follow follow, Resolved& result) const;
    /// The path that a descriptor or AT_FDCWD stands for.
    bool pathOf(int fd, Path& path) const;
    /// `inRealDirectory` spares the check that the real file is not reached through a symbolic link.
    [[nodiscard]] Node find(const Path& path, bool inRealDirectory = false) const;
    [[nodiscard]] StorePath privatePath(const Path& path) const { return m_store.entry(m_own.files(), path); }
    /// Replaces `path` by the file to read. Returns 0 or errno.
    int locate(Path& path, const Node& node) const;

    /// Prepares a change: the first run journals the file, other executions make a private copy. Returns 0 or
    /// errno.
    int beforeChange(const Path& path, const Node& node, Change change, int readable = -1);
    /// The old contents are gone, so it no longer matters whether they were right.
    void afterDiscard(const Path& path) const;
    void afterRename(const Path& from, const Path& to) const;
    void noteCreated(const Path& path);
    void noteRead(const Path& path, const Node& node) const;
    void noteDevice(const Path& path) const;
    /// Keeps a replay that ran out of space from replacing the real files.
    void noteWriteError(int error) const;

    using Unavailable = void (*)(const char* path);
    /// Makes this a past process. Files last changed before `checkpointNs` are still as it saw them.
    bool enterPast(std::uint64_t id, std::int64_t checkpointNs, Unavailable unavailable);
    void reportUnavailable(const char* path) const;

  private:
    [[nodiscard]] bool isReplay() const { return m_store.settings().run != 0; }
    [[nodiscard]] std::optional<FileState> liveChange(const Path& path) const;
    [[nodiscard]] std::optional<Node> findIn(const Layer& layer, const Path& path) const;
    [[nodiscard]] Node findLive(const Path& path, bool inRealDirectory) const;
    [[nodiscard]] Node findPast(const Path& path) const;
    bool readTarget(const Path& path, const Node& node, Path& target) const;
    int followLink(Resolved& link, std::string_view rest, Path& pending) const;
    [[nodiscard]] int makePrivate(const Path& path, const Node& node, bool withContents) const;
    [[nodiscard]] bool copyRegular(const Path& path, const Node& node, bool withContents) const;
    [[nodiscard]] bool detachPublished(const Path& path, std::uint64_t inode, Change change) const;
    void markChangedHere(const Path& path);
    [[nodiscard]] bool mayHaveChangedHere(const Path& path) const;

    Store m_store;
    Journal m_journal{m_store};
    Layer m_live;
    Layer m_own;
    std::uint64_t m_past;
    std::uint32_t m_writer; ///< identifies this process and its checkpoints
    std::int64_t m_checkpointNs = 0;
    Unavailable m_unavailable = nullptr;
    StorePath m_sessionDirectory; ///< the launcher's
    /// One bit for each hash of a path that this process has changed. A checkpoint inherits the bits of its
    /// time.
    std::atomic<std::uint64_t> m_changedHere[1024] = {};
};

} // namespace stopline::preload::files

// Records the state of each real file before its first change, and recreates that state for a replay.
#pragma once

#include "tracelib/files/store.h"

namespace stopline::files {

/// The effect of an operation on the existing contents of a file.
enum class Change : std::uint8_t {
    Keep,     ///< create, append, or set attributes
    Update,   ///< overwrite in place, or make the contents available under another name
    Truncate, ///< discard the contents and keep the inode
    Remove,   ///< unlink, or rename another file over it
    Publish,  ///< replace it with a replay's file
};

/// Libraries and system configuration. Reads of these files are not journaled.
bool isSystemFile(std::string_view path);

/// A process's value of FileState::writer. `host` is as in Settings.
inline std::uint32_t writerOfProcess(std::string_view host, std::int64_t pid) {
    return static_cast<std::uint32_t>(hashOf(host) + static_cast<std::uint64_t>(pid));
}

class Journal {
  public:
    explicit Journal(const Store& store) : m_store(store) {}

    void noteInput(const Path& path, const FileState& state) const;
    void noteProblem(const Path& path, Problem problem) const;
    /// Records that a file did not exist, whatever is at its path now.
    void noteCreated(const Path& path, std::uint32_t writer) const;
    /// Saves whatever a replay will need, and returns the original state. `readable` is an open descriptor of
    /// the file or -1.
    FileState beforeChange(const Path& path, Change change, std::uint32_t writer = 0,
                           int readable = -1) const;

    /// Frees the space of the saved contents. Those files are no longer protected.
    void discardContents() const;

    /// Finds the file whose first `original.size` bytes are the original contents. False if there is none.
    bool findContents(const Path& path, const FileState& original, Path& source) const;
    /// Reads the original target of a symbolic link.
    bool readTarget(const Path& path, Path& target) const;

  private:
    [[nodiscard]] Problem save(const Path& path, const FileState& original, Change change,
                               int readable) const;

    const Store& m_store;
};

/// Creates the regular file `to` with the size and attributes of `state` and the contents of `from`. A null
/// `from` gives a file of zeros that takes no space. Leaves nothing behind on failure.
bool createCopy(const char* from, const char* to, const FileState& state);

} // namespace stopline::files

// Records the state of each real file before its first change, and recreates that state for a replay.
#pragma once

#include "tracelib/files/store.h"

namespace stopline::files {

/// The effect of an operation on the existing contents of a file.
enum class Change : std::uint8_t {
    Keep,     ///< The operation creates the file, appends to it, or sets its attributes.
    Update,   ///< It overwrites in place, or makes the contents available under another name.
    Truncate, ///< It discards the contents and keeps the inode.
    Remove,   ///< It unlinks the file, or renames another one over it.
    Publish,  ///< It replaces the file with a replay's file.
};

/// Returns true for libraries and system configuration. Reads of these files are not journaled.
bool isSystemFile(std::string_view path);

/// Returns a process's value of FileState::writer. `host` is as in Settings.
inline std::uint32_t writerOfProcess(std::string_view host, std::int64_t pid) {
    return static_cast<std::uint32_t>(hashOf(host) + static_cast<std::uint64_t>(pid));
}

/// The journal of one store. It keeps its state in the store alone, so all processes of a job can use it at
/// once. A View or a Publisher owns it, and the store must outlive it.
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

    /// Finds the file whose first `original.size` bytes are the original contents. Returns false if there is
    /// none.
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

// The steps that change a real file. Each is atomic, and backs out if another program has come in between.
#pragma once

#include "tracelib/files/store.h"

namespace stopline::files {

inline constexpr const char* kDefaultAcl = "system.posix_acl_default";

bool hasAcl(const char* path);
/// Returns whether fopen creates files with these permissions.
bool isDefaultMode(std::uint32_t mode);
/// Returns whether a process on this host has the file open for writing. Returns false if the file system
/// cannot tell.
bool isOpenForWriting(const char* path);
/// Returns whether both are regular files with the same first `bytes` bytes, or links with the same target.
bool haveSameStart(const char* left, const char* right, std::uint64_t bytes);

/// A new version of a file, in that file's directory. Its name hides it from the program's listings.
/// Functions that fail set errno. The Publisher keeps it on its stack while it changes one file.
class StagedFile {
  public:
    StagedFile(const Store& store, const Path& path);
    ~StagedFile();
    StagedFile(const StagedFile&) = delete;
    StagedFile& operator=(const StagedFile&) = delete;

    [[nodiscard]] FileState state() const { return FileState::of(m_path.c_str()); }
    bool link(const char* from) const;
    bool copy(const char* from, const FileState& state) const;
    /// Takes the owner, group, permissions, ACL and extended attributes of the regular file `model`.
    bool takeAttributesOf(const char* model) const;
    /// Takes the group and ACL that the directory gives to new files.
    void inheritAttributes() const;
    void setMode(std::uint32_t mode) const { sys::setMode(m_path.c_str(), mode); }

    /// Takes the place of `path`. Fails with EBUSY unless that is still in the state `expected`, and nobody
    /// has it open for writing. The job itself may hold a file open that has the flag kLinked.
    bool replace(const char* path, const FileState& expected) const;
    /// Removes `path` under the same condition. No file may be staged.
    bool remove(const char* path, const FileState& expected) const;

  private:
    Path m_path;
};

} // namespace stopline::files

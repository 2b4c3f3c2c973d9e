#pragma once

#include "replay/seeker/questions/process_state/address_space.h"

namespace stopline::verify {

/// The program or a library in a process.
struct LoadedFile {
    std::string path;
    Range extent; ///< with its .bss
    /// It is the program's, and not part of MPI, of a language's runtime or of Stopline.
    bool own = false;
    std::vector<Range> variables =
        {}; ///< the writable sections of an own file, without what others own there
    std::vector<Range> runtimeData =
        {}; ///< the writable sections of libc or of a compiled language's runtime
};

/// The files that a process had loaded when this object was made. A ProcessView usually owns it.
class LoadedFiles {
  public:
    LoadedFiles(int pid, AddressSpace& space);

    [[nodiscard]] const std::vector<LoadedFile>& all() const { return m_files; }
    /// These return null if there is none.
    [[nodiscard]] const LoadedFile* at(Address address) const;
    [[nodiscard]] const LoadedFile* named(const std::string& path) const;
    [[nodiscard]] bool isOwn(Address address) const { return at(address) != nullptr && at(address)->own; }
    /// It lies in a library that makes idle threads spin.
    [[nodiscard]] bool isThreadRuntime(Address address) const;
    [[nodiscard]] bool isOpenMp(Address address) const;
    [[nodiscard]] bool hasGlibcMalloc() const { return m_otherAllocator.empty(); }
    /// The library of an interpreter whose garbage collector reads unset memory. Otherwise it is empty.
    [[nodiscard]] std::string collector() const;
    /// Why some of the program's memory cannot be found; completes "rank N ...". Otherwise it is empty.
    [[nodiscard]] std::string blindSpot() const;

  private:
    std::vector<LoadedFile> m_files; ///< ascending
    std::string m_otherAllocator;
    std::string m_unreadable;
};

[[nodiscard]] std::string fileNameOf(const std::string& path);

} // namespace stopline::verify

// An executable or shared library on disk with its symbols and debug information, shared by all processes
// that run it.
#pragma once

#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/statements.h"
#include "gdbmi/debuginfo/variables.h"

#include <cstdint>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <unordered_map>
#include <vector>

namespace stopline::debuginfo {

/// Thread-safe. The file is opened at the first look-up, as a DwarfFile. A large file that is overwritten in
/// place gives no new answers.
class DebugFile {
  public:
    /// The file at `path`, the same object for all who ask while somebody has it. Null when there is none.
    [[nodiscard]] static std::shared_ptr<DebugFile> atPath(const std::string& path);
    /// A file that has no name any more; never shared.
    [[nodiscard]] static std::shared_ptr<DebugFile> ofDescriptor(const std::string& formerPath,
                                                                 FileDescriptor fd);
    ~DebugFile();

    [[nodiscard]] const std::string& path() const { return m_path; }
    /// Its name without folders.
    [[nodiscard]] std::string name() const;
    /// What is known about the code at an offset in the file. The first call for an offset may take long.
    [[nodiscard]] CodeLine at(std::uint64_t fileOffset);
    /// The lines of the further statements that the call which ends at the offset serves; see MergedCalls.
    [[nodiscard]] std::vector<int> otherLinesAt(std::uint64_t fileOffset);
    [[nodiscard]] Statements statementsAt(std::uint64_t fileOffset);
    /// The variables of fixed size that hold the first byte of a buffer. For a pointer, what it points to.
    [[nodiscard]] std::vector<ProgramVariable> variablesAt(const trace::BufferPlace& place);
    /// As at(), for an address of the linker.
    [[nodiscard]] CodeLine lineAt(std::uint64_t address);
    /// The Fortran call of MPI that ends at this address of the linker.
    [[nodiscard]] std::optional<WrittenCall> writtenCallAt(std::uint64_t address);

  private:
    struct Identity;
    struct Contents;
    DebugFile(std::string path, FileDescriptor fd);
    void open(); ///< under m_openLock

    std::string m_path;
    FileDescriptor m_fd; ///< valid only before opening, when the file has no name
    std::unique_ptr<Identity> m_identity;
    std::mutex m_openLock; ///< for m_contents
    std::unique_ptr<Contents> m_contents;
    std::shared_mutex m_cacheLock;
    std::unordered_map<std::uint64_t, CodeLine> m_cache;
};

} // namespace stopline::debuginfo

// Code addresses to source lines, from the debug information of the program and its libraries (libdw), without gdb.
#pragma once

#include "gdbmi/debuginfo/statements.h"
#include "tracelib/format/types.h"

#include <QString>

#include <memory>
#include <vector>

namespace stopline::replay {

struct SourceLine {
    QString file; ///< absolute where the debug information allows
    int line = 0; ///< 0: unknown
    QString function; ///< demangled; empty unknown
    QString module;   ///< file name of the library or program, where it has no line there
    bool approximate = false;
    std::vector<SourceLine> callers = {}; ///< into which the function was inlined, innermost first
    std::vector<int> otherLines = {};     ///< of the calls that the compiler has merged with this one
};

/// Resolves return addresses of one process image. Results are cached; the first look-up in a module reads its debug
/// information and may take long for a large program: call it from a worker thread if that matters. Thread-safe.
class SourceLines {
  public:
    SourceLines();
    ~SourceLines();
    /// Takes the modules from /proc/<pid>/maps. Empty, or why that failed. Replaces what was known before; modules that
    /// are the same file at the same address keep their cache.
    QString loadProcess(qint64 pid);
    /// Adds code that a process on another host has mapped, if this host has the same build of the file at `path`.
    void addModule(std::uint64_t begin, std::uint64_t end, std::uint64_t offset, const std::string& path, const std::string& build);
    /// Line of the call whose return address this is (that is, of the byte before it).
    [[nodiscard]] SourceLine ofReturnAddress(CodeAddress address) const;
    /// At an instruction. The result is not cached.
    [[nodiscard]] debuginfo::Statements statementsAt(std::uint64_t address) const;
    /// The path of the program or library that has that call; empty if it is not known.
    [[nodiscard]] QString moduleAt(CodeAddress address) const;
    [[nodiscard]] bool loaded() const;

  private:
    struct Impl;
    std::unique_ptr<Impl> m_impl;
};

} // namespace stopline::replay

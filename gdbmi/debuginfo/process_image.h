// The files that a process has loaded, at their run-time addresses: symbols, line tables and unwinding, by
// libdwfl.
#pragma once

#include "gdbmi/debuginfo/code_line.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/variables.h"
#include "tracelib/format/types.h"

#include <elfutils/libdw.h>

#include <functional>
#include <map>
#include <memory>
#include <span>

struct Dwfl;
struct Dwfl_Module;

namespace stopline::debuginfo {

class DwarfLines;
class UnitTables;

/// A stopped thread.
struct ThreadState {
    /// The general registers are in DWARF's order, and the pc follows them.
    std::vector<std::uint64_t> registers;
    std::function<std::uint64_t(std::uint64_t address)> readWord;
};

struct UnwoundFrame {
    std::uint64_t pc = 0;           ///< In an outer frame, this is the return address.
    std::uint64_t code = 0;         ///< This address lies inside the current instruction.
    std::uint64_t cfa = UINT64_MAX; ///< This is the caller's stack pointer.
};

/// An outer frame has only the registers that calls preserve. The others are 0.
struct FrameState : UnwoundFrame {
    std::vector<std::uint64_t> registers; ///< The order is that of ThreadState.
};

struct MappedModule {
    std::string path;
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    friend bool operator==(const MappedModule&, const MappedModule&) = default;
};

/// Owns libdwfl's view of one process. It knows no file until map() is called. Unlike DebugFile it maps the
/// files, so the many seekers of a host share their memory.
class ProcessImage {
  public:
    ProcessImage();
    ~ProcessImage();
    ProcessImage(const ProcessImage&) = delete;
    ProcessImage& operator=(const ProcessImage&) = delete;

    /// Notes where the process has mapped its files. Files at unchanged addresses stay loaded.
    void map(int pid);
    /// Does the same for a process that exists only as an image.
    void map(std::span<const MappedModule> files);
    [[nodiscard]] std::vector<std::string> files() const;
    /// Only files that these three are asked about get their separate debug information loaded.
    [[nodiscard]] std::vector<FunctionSymbol> functionsOf(const std::string& file);
    /// Null if the file has no debug information.
    [[nodiscard]] std::unique_ptr<UnitTables> unitTablesOf(const std::string& file);
    /// Null if the file is not mapped. Valid until the next map().
    [[nodiscard]] Dwfl_Module* withDebugInformation(const std::string& file);

    /// These two return an empty string if the address has no file or symbol.
    [[nodiscard]] std::string fileAt(std::uint64_t address) const;
    [[nodiscard]] std::string symbolAt(std::uint64_t address) const;
    /// Returns true if the address lies in a segment of a loaded file, which includes the .bss.
    [[nodiscard]] bool isInSegment(std::uint64_t address) const;
    /// These are as in DwarfLines and DwarfVariables, with run-time addresses. They are for the files whose
    /// debug information has been loaded.
    [[nodiscard]] std::optional<CodeLine> lineAt(std::uint64_t code);
    [[nodiscard]] std::vector<std::uint64_t> inlinedCalls(std::uint64_t code);
    [[nodiscard]] std::optional<ProgramVariable> localAt(trace::BufferPlace place);
    [[nodiscard]] std::string variableInRegister(std::uint64_t code, unsigned number);
    [[nodiscard]] std::optional<Dwarf_Die> functionAt(std::uint64_t code);
    /// The line table's own entry, also in a header that lineAt() passes over.
    [[nodiscard]] CodeLine innermostLineAt(std::uint64_t code);
    /// The frames are ordered innermost first. If there are none, lastError() says why.
    [[nodiscard]] std::vector<UnwoundFrame> unwind(const ThreadState& thread, std::size_t most);
    [[nodiscard]] std::vector<FrameState> frameStates(const ThreadState& thread, std::size_t most);
    [[nodiscard]] static std::string lastError();

  private:
    [[nodiscard]] std::vector<Dwfl_Module*> modules() const;
    /// Null if the file has no debug information. It turns `code` into the linker's address.
    [[nodiscard]] DwarfLines* linesOf(std::uint64_t& code);

    Dwfl* m_dwfl;
    std::map<Dwfl_Module*, std::unique_ptr<DwarfLines>> m_lines;
    /// This is /proc/PID/exe. The user data of the program's own modules points to it.
    std::string m_programLink;
    const ThreadState* m_unwound = nullptr;
};

/// The return addresses of a thread on this host, innermost first. The thread stops for a
/// moment. Empty if the system forbids that, or a debugger is attached.
[[nodiscard]] std::vector<CodeAddress> sampleStack(int pid);

} // namespace stopline::debuginfo

#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "gdbmi/debuginfo/process_image.h"
#include "replay/protocol/seek_protocol.h"
#include "replay/seeker/mechanisms/probe/tracee.h"

#include <set>

namespace stopline::seek {

/// A row of a line table.
struct Row {
    Address address = 0;
    const std::string* file = nullptr;
    int line = 0;
    bool statement = false;
    bool continues = false; ///< gdb merges it with the row before, so a step never stops here

    [[nodiscard]] bool sameLine(const Row& other) const { return line == other.line && file == other.file; }
};

/// A function of the program that has source lines.
struct Function {
    Address begin = 0;
    Address end = 0;
    Address body = 0; ///< after the prologue
    std::string symbol = {};
    std::vector<Row> rows = {}; ///< ascending, from `begin`
    /// For code that the compiler has split off as rarely run, this is the start of its function, which jumps
    /// here.
    Address hotPart = 0;

    /// Each call that reaches this code begins there.
    [[nodiscard]] Address entry() const { return hotPart != 0 ? hotPart : begin; }
    [[nodiscard]] const Row& rowAt(Address address) const;
    [[nodiscard]] std::string name() const;
    /// Its source is no header of the C++ library.
    [[nodiscard]] bool isAuthors() const;
    [[nodiscard]] std::vector<Address> addresses(const std::function<bool(const Row&)>& wanted) const;
};

struct StackFrame {
    Address pc = 0;   ///< In an outer frame, it is the return address.
    Address code = 0; ///< inside the current instruction
    Address cfa = 0;  ///< the caller's stack pointer, which identifies the activation
    const Function* function = nullptr;
};
using Stack = std::vector<StackFrame>; ///< innermost first

/// The first frame from `level` outwards that has source lines; null if there is none.
[[nodiscard]] const StackFrame* programFrame(const Stack& stack, std::size_t level = 0);

/// The files that searches treat specially.
enum class Module : std::uint8_t { Other, Stopline, Loader, Math, C };

class ProgramLines;

/// The program's functions and lines as gdb steps through them, and the stacks of probes. The Seeker owns the
/// image that its searches share. Call map() before any lookup, and readLines() before one that needs lines.
class ProgramImage {
  public:
    ProgramImage();
    ~ProgramImage();

    /// Notes where the process has mapped its files.
    void map(int pid) { m_process.map(pid); }
    /// Adds the lines of its program and of these libraries, once. Each unit is read at its first use.
    void readLines(int pid, const std::vector<std::string>& libraries, const std::function<void()>& tick);

    /// Returns the modules whose lines have been read.
    [[nodiscard]] std::vector<Dwfl_Module*> ownModules();
    [[nodiscard]] const Function* functionAt(Address address) const;
    [[nodiscard]] bool hasLines() const;
    /// False until a question has needed them, and for an interpreter.
    [[nodiscard]] bool hasReadLines() const { return !m_read.empty(); }
    /// The statements of all functions, ascending. This reads all units, and calls the latest `tick`
    /// meanwhile.
    [[nodiscard]] const std::vector<Address>& statements() const;
    /// The function or else the library at any code address.
    [[nodiscard]] std::string nameAt(Address address) const;
    /// It lies in the data of a loaded file, or on the main stack, and so is the same in all replays.
    [[nodiscard]] bool isFixed(const process::ProcessMemory& memory, Address address) const;
    [[nodiscard]] Module moduleAt(Address address) const;
    [[nodiscard]] Stack unwind(const Tracee& tracee, std::size_t most = 256);
    /// Unwinds any thread of the tracee.
    [[nodiscard]] Stack unwind(const Tracee& tracee, const Registers& stopped, std::size_t most = 256);
    [[nodiscard]] debuginfo::ProcessImage& files() { return m_process; }

  private:
    debuginfo::ProcessImage m_process;
    std::set<std::string> m_read;
    std::unique_ptr<ProgramLines> m_lines;
    std::function<void()> m_tick;
};

} // namespace stopline::seek

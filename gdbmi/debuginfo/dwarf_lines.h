// Source lines and function names from the DWARF debug information of one file. Not thread-safe.
#pragma once

#include "gdbmi/debuginfo/passed_lines.h"
#include "gdbmi/debuginfo/statements.h"

#include <elfutils/libdw.h>

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace stopline::debuginfo {

/// The line table of a unit, ascending.
[[nodiscard]] std::vector<LineRow> lineRowsOf(Dwarf_Die* unit);
[[nodiscard]] bool isFortranUnit(Dwarf_Die* unit);
/// A relative name starts from the directory in which the unit was compiled.
[[nodiscard]] std::string sourcePath(Dwarf_Die* unit, const char* name);

class DwarfLines {
  public:
    /// Does not take ownership; `dwarf` must stay valid. Finds out which unit covers which addresses, nothing
    /// more.
    explicit DwarfLines(Dwarf* dwarf);

    /// Line and function of the instruction at an address as the linker assigned it. Where functions have
    /// been inlined there, the innermost one that is not passed over. Nothing if no unit covers the address.
    [[nodiscard]] std::optional<CodeLine> at(std::uint64_t address);
    [[nodiscard]] Statements statementsAt(std::uint64_t address);
    /// The code up to an address that has its line.
    struct LineRun {
        std::uint64_t begin = 0;
        int lineBefore = 0; ///< of the code before it in the same function; 0: there is none
        bool optimised = false;
    };
    [[nodiscard]] LineRun runAt(std::uint64_t address);
    /// The function whose code has the address.
    [[nodiscard]] std::optional<Dwarf_Die> functionOf(std::uint64_t address);
    /// The first instruction of each inlined call to which the address belongs, the outermost first. Calls
    /// that are passed over do not count.
    [[nodiscard]] std::vector<std::uint64_t> inlinedCalls(std::uint64_t address);
    /// The function and the inlined calls that contain the address, in the same way.
    [[nodiscard]] std::vector<Dwarf_Die> functionsAt(std::uint64_t address);
    /// The unit with the line table.
    [[nodiscard]] std::optional<Dwarf_Die> unitOf(std::uint64_t address);

  private:
    struct Unit {
        Dwarf_Die root;    ///< has the line table
        Dwarf_Die content; ///< has the functions; another one than the root with split debug information
        bool indexed = false;
        std::optional<PassedLines> passed = {};
    };
    struct Range {
        std::uint64_t begin;
        std::uint64_t end;
        std::size_t unit;
    };
    struct Function {
        std::uint64_t begin;
        std::uint64_t end;
        std::size_t unit;
        Dwarf_Die die;
    };
    /// A function body that covers the address: the function itself, or one inlined into it.
    struct Scope {
        Dwarf_Die die;
        std::string callFile;
        int callLine = 0;
    };

    void addUnit(Dwarf_Die root, Dwarf_Die content);
    /// Indexes the unit too.
    [[nodiscard]] std::optional<std::size_t> unitAt(std::uint64_t address);
    void indexFunctions(std::size_t unit);
    void indexChildren(std::size_t unit, Dwarf_Die* parent, int depth);
    [[nodiscard]] const Function* functionAt(std::uint64_t address, std::size_t unit) const;
    [[nodiscard]] static std::vector<Scope> scopesAt(const Function& function, Dwarf_Die* root, std::uint64_t address);
    [[nodiscard]] std::string nameOf(Dwarf_Die* die);
    [[nodiscard]] const PassedLines& passedLines(std::size_t unit);
    /// Removes the innermost scopes that are passed over, and returns the outermost of them.
    std::optional<Scope> dropPassed(std::vector<Scope>& scopes, std::size_t unit);

    std::vector<Unit> m_units;
    std::vector<Range> m_ranges; ///< by begin
    std::vector<Function> m_functions;
    FunctionSources m_sources;
    std::map<const void*, std::string> m_scopeNames; ///< by declaration; finding one reads the whole unit
};

} // namespace stopline::debuginfo

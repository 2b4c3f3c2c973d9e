// The code of each source line. See resources/docs/internals/lines.md.
#pragma once

#include "replay/seeker/mechanisms/expression/scope_finder.h"
#include "replay/seeker/mechanisms/lines/misplaced_rows.h"

#include <climits>
#include <deque>

namespace stopline::seek {

/// A LineResolver owns it. It is valid until the image maps a process again.
class LineTable {
  public:
    struct Unit {
        Dwfl_Module* module = nullptr;
        Address bias = 0;
        Dwarf_Die root = {};    ///< has the line table
        Dwarf_Die content = {}; ///< has the functions; the root itself if a split file is missing
        bool isComplete = true; ///< no split file is missing
        bool isGnuFortran = false;
        bool marksStatements = false; ///< see expression::marksStatements()
        mutable std::optional<bool> isOptimised = {};
        mutable expression::ScopeFinder scopes = {};
    };
    struct Code {
        const Unit* unit = nullptr;
        const std::string* file = nullptr;
        int line = 0;
        int column = 0;
        Address begin = 0;
        Address end = 0;
        std::uint64_t view = 0;
        bool isStatement = false;
        const Function* function = nullptr;

        /// Nothing if no function has the address. Throws if a split file is missing.
        [[nodiscard]] std::optional<expression::Scope> scopeAt(Address address) const;
        [[nodiscard]] bool isOptimised() const;
        /// It identifies the function with its rarely run part.
        [[nodiscard]] Address entry() const { return function->entry(); }
    };
    using Rows = std::vector<Code>;

    struct Part {
        std::string file = {}; ///< empty for all but the headers of libraries
        /// It chooses units before their tables are read, which can take seconds in a large program.
        std::function<bool(const Unit&)> wantsUnit = {};
    };
    LineTable(ProgramImage& image, const Part& part, const std::function<void()>& tick);

    [[nodiscard]] ProgramImage& image() const { return m_image; }
    [[nodiscard]] MisplacedRows& misplaced() const { return m_misplaced; }
    [[nodiscard]] const std::deque<Unit>& units() const { return m_units; }
    [[nodiscard]] bool hasFile(const std::string& path) const { return m_files.contains(path); }
    /// Returns the files whose paths end with the name, or all files for an empty name.
    [[nodiscard]] std::vector<std::string> filesNamed(const std::string& name) const;

    /// The rows of the first line with code in a range. A row that begins no statement is code too: GNU
    /// Fortran can begin a statement before its loop, and GCC marks few statements of a template.
    [[nodiscard]] Rows firstCode(const std::string& path, int first, int last = INT_MAX) const;
    /// Works like firstCode(), for each line with code.
    [[nodiscard]] std::vector<Rows> allCode(const std::string& path, int first, int last) const;

  private:
    struct File {
        std::map<int, Rows> lines;
        bool hasAllCalls = false;
    };

    void readRows(const Unit& unit, const std::string& baseName);
    /// gfortran gives a call through a generic interface of MPI no row.
    void addCallsWithoutRows(const std::string& path, std::map<int, Rows>& lines) const;
    [[nodiscard]] Rows executedAmong(const Rows& rows) const;

    ProgramImage& m_image;
    mutable MisplacedRows m_misplaced;
    std::deque<Unit> m_units;
    mutable std::map<std::string, File> m_files;
};

[[nodiscard]] bool pathEndsWith(const std::string& path, const std::string& name);

} // namespace stopline::seek

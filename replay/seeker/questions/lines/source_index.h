#pragma once

#include "gdbmi/agent/protocol/question_protocol.h"
#include "replay/seeker/mechanisms/expression/scope.h"
#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/mechanisms/scan/code_counts.h"
#include "replay/seeker/questions/lines/misplaced_rows.h"

#include <climits>

namespace stopline::seek {

/// The program's own lines and functions, by their places in the source. It holds until the next query.
class SourceIndex {
  public:
    struct Definition {
        std::string name;
        std::string file;
        int first = 0;
        int last = INT_MAX;             ///< before the next definition
        std::set<Address> entries = {}; ///< none if it is always inlined
    };

    SourceIndex(ProgramImage& image, int checkpoint, const std::function<void()>& tick);

    /// Those whose paths end with the name; all for an empty one.
    [[nodiscard]] std::vector<std::string> filesNamed(const std::string& name) const;
    /// With or without their scopes; all for an empty name.
    [[nodiscard]] std::vector<Definition> functionsNamed(const std::string& name) const;
    /// Only the lines with code.
    [[nodiscard]] std::vector<LineCount> countLines(const LineRange& lines,
                                                    const scan::CodeCounts& counts) const;
    /// Those that have code of the lines.
    [[nodiscard]] std::set<const Function*> functionsWith(const LineRange& lines) const;

    /// In optimised code, the starts of the statements of the functions, inlined or not, that have code at
    /// this address. Only those in the same machine function count. A line without a start gives all its
    /// rows.
    [[nodiscard]] std::vector<Spot> statementsBeside(Address address) const;

  private:
    struct Unit {
        expression::CodePoint point;
        Dwarf_Die die;
        bool marksStatements = false;
        mutable std::optional<bool> isOptimised = {};
    };
    struct Code {
        Address begin = 0;
        Address end = 0;
        int column = 0;
        bool isStatement = false;
        std::size_t unit = 0;
    };

    void readRows(Dwarf_Die skeleton);
    [[nodiscard]] bool isOptimised(const Code& code, const std::string& file, int line) const;
    [[nodiscard]] std::optional<LineCount> countLine(const std::string& file, int line,
                                                     const scan::CodeCounts& counts) const;

    /// Of the line's code in one optimised function. Loads and copies move far from their statement, so they
    /// count only if it has nothing else.
    [[nodiscard]] std::uint64_t busiestWork(const std::vector<const Code*>& rows,
                                            const scan::CodeCounts& counts) const;

    ProgramImage& m_image;
    ProcessMemory m_memory;
    const std::function<void()>& m_tick;
    mutable MisplacedRows m_misplaced;
    std::vector<Unit> m_units;
    std::map<std::string, std::map<int, std::vector<Code>>> m_files;
};

[[nodiscard]] bool pathEndsWith(const std::string& path, const std::string& name);

} // namespace stopline::seek

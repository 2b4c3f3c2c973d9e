#pragma once

#include "replay/protocol/question_protocol.h"
#include "replay/seeker/mechanisms/lines/line_resolver.h"
#include "replay/seeker/mechanisms/scan/code_counts.h"

#include <climits>

namespace stopline::seek {

/// The program's own lines and functions, by their places in the source. A question makes its own, because it
/// is valid only until the next query.
class SourceIndex {
  public:
    struct Definition {
        std::string name;
        std::string file;
        int first = 0;
        int last = INT_MAX;             ///< before the next definition
        std::set<Address> entries = {}; ///< none if it is always inlined
    };

    SourceIndex(ProgramImage& image, const std::function<void()>& tick)
        : m_image(image), m_tick(tick), m_lines(image, {}, tick) {}

    /// Returns the files whose paths end with the name, or all files for an empty name.
    [[nodiscard]] std::vector<std::string> filesNamed(const std::string& name) const {
        return m_lines.table().filesNamed(name);
    }
    /// The name may have scopes or not. An empty name matches all functions.
    [[nodiscard]] std::vector<Definition> functionsNamed(const std::string& name) const;
    /// Only the lines with code.
    [[nodiscard]] std::vector<LineCount> countLines(const LineRange& lines,
                                                    const scan::CodeCounts& counts) const;
    /// Returns the functions that have code of the lines.
    [[nodiscard]] std::set<const Function*> functionsWith(const LineRange& lines) const;

    /// In optimised code, the starts of the statements of the functions, inlined or not, that have code at
    /// this address. Only those in the same machine function count. A line without a start gives all its
    /// rows.
    [[nodiscard]] std::vector<Spot> statementsBeside(Address address) const;

  private:
    ProgramImage& m_image;
    const std::function<void()>& m_tick;
    LineResolver m_lines;
};

} // namespace stopline::seek

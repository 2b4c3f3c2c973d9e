#pragma once

#include "replay/protocol/visit_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/lines/line_code.h"

#include <set>

namespace stopline::seek {

/// A line with a request's expressions, compiled for each of its addresses.
struct VisitedLine {
    /// This and `texts` are in the order of ThreadVisit::column(). It is empty if there is no such line.
    std::vector<LineCode> columns;
    std::vector<std::string> texts;
    std::set<Address> entries; ///< of the line's functions, if the terms need their registers

    VisitedLine(const HistorySearch& search, const VisitRequest& request);
    [[nodiscard]] std::vector<Address> addresses() const;
    [[nodiscard]] bool needsGdb() const;
    /// An argument in the column that only its caller can still know. Empty if there is none.
    [[nodiscard]] std::string lostArgument(std::size_t column) const;
    /// A local variable in the column that has no location at any address of the line. Empty if there is
    /// none.
    [[nodiscard]] std::string lostVariable(std::size_t column) const;
    /// The same line with terms that read lost arguments from ThreadView::entry. Nothing if gdb is still
    /// needed.
    [[nodiscard]] std::optional<VisitedLine> withEntries(const ProgramImage& image) const;
    /// The requested line has a statement without code, and the next line with code is in another function.
    [[nodiscard]] bool hasLeftFunction(ProgramImage& image, int line) const;
    /// Translated code can compute all values.
    [[nodiscard]] bool fitsTaps() const;
};

[[nodiscard]] SearchError noSuchLine(const std::string& file, int line);

} // namespace stopline::seek

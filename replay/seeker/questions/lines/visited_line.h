#pragma once

#include "gdbmi/agent/protocol/visit_protocol.h"
#include "replay/seeker/mechanisms/expression/line_code.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// A line with a request's expressions, compiled for each of its addresses.
struct VisitedLine {
    /// In the order of ThreadVisit::column(), as the next one. Empty if there is no such line.
    std::vector<expression::LineCode> columns;
    std::vector<std::string> texts;

    VisitedLine(const HistorySearch& search, const VisitRequest& request);
    [[nodiscard]] std::vector<Address> addresses() const;
    [[nodiscard]] bool needsGdb() const;
    /// An argument in the column that only its caller can still know. Empty if there is none.
    [[nodiscard]] std::string lostArgument(std::size_t column) const;
    /// Translated code can compute all values.
    [[nodiscard]] bool fitsTaps() const;
};

[[nodiscard]] SearchError noSuchLine(const std::string& file, int line);

} // namespace stopline::seek

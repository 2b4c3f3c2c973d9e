#pragma once

#include "replay/protocol/question_protocol.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Answers `writes` for a Python variable, attribute or entry, which has this cell at the end of the history.
/// Write::bytes is the text of the object.
[[nodiscard]] WriteList findReferenceWrites(Inquiry& inquiry, const HistorySearch& search,
                                            const Window& history, const Cell& cell);

} // namespace stopline::seek

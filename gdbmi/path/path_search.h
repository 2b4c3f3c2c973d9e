#pragma once

#include "gdbmi/seeker/history_search.h"

namespace stopline::path {

/// For the queries of path_protocol.h. The image must have the program's lines.
void answerPathQuery(seek::Inquiry& inquiry, const seek::HistorySearch& search, const seek::Query& query,
                     seek::Answer& answer);

} // namespace stopline::path

#pragma once

#include "replay/seeker/search/history_search.h"

namespace stopline::seek {

/// Answers a query of register_protocol.h.
void answerAboutRegisters(Inquiry& inquiry, const HistorySearch& search, const Query& query, Answer& answer);

} // namespace stopline::seek

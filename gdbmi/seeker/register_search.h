#pragma once

#include "gdbmi/seeker/history_search.h"

namespace stopline::seek {

/// Answers a query of register_protocol.h.
void answerAboutRegisters(Inquiry& inquiry, const HistorySearch& search, const Query& query, Answer& answer);

} // namespace stopline::seek

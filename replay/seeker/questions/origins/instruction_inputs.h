// Links for one instruction, at which two runs are compared.
#pragma once

#include "replay/seeker/mechanisms/search/call_log.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// The moment at which the program's own code is about to make the call that begins with this event.
[[nodiscard]] Mark callInstructionOf(const HistorySearch& search, const CallLog& log, std::uint64_t event);

/// Answers a request of the kind Instruction.
void explainInstruction(Inquiry& inquiry, const HistorySearch& search, const OriginRequest& query,
                        Provenance& answer);

} // namespace stopline::seek

// Between the questions of a view and the requests to a seeker.
#pragma once

#include "replay/debugger/session/api/run_reader.h"
#include "replay/protocol/reading_protocol.h"

namespace stopline::replay {

[[nodiscard]] seek::ReadingRequest requestFor(const CallQuestion& question);
[[nodiscard]] CallNotes notesOf(const CallQuestion& question, seek::CallReading reading);
/// `lines` leads from the lines of this run to those of the good one. Both readings have the same loops.
void addGoodValues(CallNotes& notes, const seek::CallReading& own, const seek::CallReading& good,
                   const std::map<int, int>& lines);

} // namespace stopline::replay

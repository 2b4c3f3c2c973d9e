// Calls in words: session, summaries and exports say the same.
#pragma once

#include "replay/model/timeline/timeline.h"
#include "tracelib/format/event.h"

#include <QString>

namespace stopline::replay {

/// "MPI_Send to 3 tag 5 4 KiB": an event's details as one line.
[[nodiscard]] QString detailsText(const trace::EventDetails& details);
[[nodiscard]] QString functionText(trace::FunctionId function);
/// "MPI_Send".
[[nodiscard]] QString functionText(const Timeline& timeline, CallRef call);
/// True when rank and call exist in the timeline.
[[nodiscard]] bool hasCall(const Timeline& timeline, CallRef call);
/// "rank 3 event 812 (MPI_Recv)", with the event of the call's begin or its `end`.
[[nodiscard]] QString rankEventText(const Timeline& timeline, CallRef ref, bool end);
/// "after 12 MPI_Send", "before MPI_Init"; safe for ranks and events that the timeline does not have (yet).
[[nodiscard]] QString placeText(const Timeline& timeline, RankId rank, const Place& place);

} // namespace stopline::replay

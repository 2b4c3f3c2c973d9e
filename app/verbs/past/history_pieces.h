// Leads a search from the open recording to the next part of its long history. Without a history, all of
// these do nothing. Each names the command that extracts the part, and leaves it for the verb `extract`.
#pragma once

#include "app/dispatch/context.h"
#include "replay/debugger/chains/origin_chain.h"

namespace stopline::app {

/// Fails if the open recording cannot replay the rank. `extract` then repeats the line.
Task<> requireReplayOf(Context& c, RankId rank);
/// Offers a part if the chain has ended at the start of the saved time, or at a rank that is not saved.
Task<> offerPieceForChain(Context& c);
/// Offers a part for a list of writes that begins with the saved time. `unwritten` is the cell if the list is
/// empty.
Task<> offerPieceForWrites(Context& c, RankId rank, std::optional<seek::Cell> unwritten);
/// Returns the notes, for the end of the search.
Task<QStringList> offerPieceForNan(Context& c);

void addExtractVerb(Registry& registry);

} // namespace stopline::app

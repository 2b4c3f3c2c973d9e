// `stopline-agent --replay-rank`: one rank's part in a joint replay. It restores the rank from a set, and
// replays it beside the others. For a saved rank it then writes images that need no other rank.
// See resources/docs/internals/history.md.
#pragma once

namespace stopline::agent {

/// Returns the exit code.
int replayRankOfHistory();

} // namespace stopline::agent

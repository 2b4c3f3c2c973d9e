// Loops, iterations and call sites as text, for scripts and panels.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/model/summaries/iterations.h"
#include "replay/model/summaries/range_profile.h"

namespace stopline::app {

/// Returns a text such as "solver.c:12"; without a line, the function and the end of the return address,
/// which is the same on all ranks.
[[nodiscard]] QString siteText(replay::Uses<replay::RecordingApi> session, replay::CallRef call);
[[nodiscard]] std::vector<replay::SiteTime> sitesOf(replay::Uses<replay::RecordingApi> session,
                                                    const replay::RangeProfile& profile);
/// Returns a text such as "250 iterations of 12 calls, from MPI_Irecv at halo.c:30".
[[nodiscard]] QString loopText(replay::Uses<replay::RecordingApi> session, RankId rank,
                               const replay::Loop& loop);
/// Returns a text such as "iteration 7 of 250: events 147-170", and how it differs.
[[nodiscard]] QString iterationText(replay::Uses<replay::RecordingApi> session,
                                    const replay::Iterations& iterations, std::uint32_t number);

} // namespace stopline::app

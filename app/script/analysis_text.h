// Loops, iterations and call sites as text, for scripts and panels.
#pragma once

#include "replay/analysis/iterations.h"
#include "replay/analysis/range_profile.h"
#include "replay/session/session.h"

namespace stopline::app {

/// "solver.c:12"; without a line, the function and the end of the return address, which is the same on all
/// ranks.
[[nodiscard]] QString siteText(const replay::Session& session, replay::CallRef call);
[[nodiscard]] std::vector<replay::SiteTime> sitesOf(const replay::Session& session,
                                                    const replay::RangeProfile& profile);
/// "250 iterations of 12 calls, from MPI_Irecv at halo.c:30"
[[nodiscard]] QString loopText(const replay::Session& session, RankId rank, const replay::Loop& loop);
/// "iteration 7 of 250: events 147-170", and how it differs.
[[nodiscard]] QString iterationText(const replay::Session& session, const replay::Iterations& iterations,
                                    std::uint32_t number);

} // namespace stopline::app

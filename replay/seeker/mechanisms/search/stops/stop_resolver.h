#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Counts the pending stops of a mark in replays from checkpoints. The result has only hops.
[[nodiscard]] Mark resolveStop(Inquiry& inquiry, const HistorySearch& search, const Mark& mark);

/// Where memory of the process that the user sees lies in a probe. `equalBytes` as for relocate().
[[nodiscard]] std::optional<Address> addressInProbe(const Inquiry& inquiry, const ProgramImage& image,
                                                    const Probe& probe, Address address,
                                                    std::uint64_t equalBytes);

} // namespace stopline::seek

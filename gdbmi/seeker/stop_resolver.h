#pragma once

#include "gdbmi/seeker/history_search.h"

namespace stopline::seek {

/// Finds the moment at which gdb has stopped the rank.
[[nodiscard]] Mark resolveStop(Inquiry& inquiry, const HistorySearch& search, const Trail& trail);

/// Where memory of the process that the user sees lies in a probe. `equalBytes` as for relocate().
[[nodiscard]] std::optional<Address> addressInProbe(const Inquiry& inquiry, const ProgramImage& image,
                                                    const Probe& probe, Address address,
                                                    std::uint64_t equalBytes);

} // namespace stopline::seek

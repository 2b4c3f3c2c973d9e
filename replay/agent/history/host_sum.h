#pragma once

#include "replay/agent/history/site_mpi.h"

#include <functional>

namespace stopline::agent {

/// Adds up a number over the groups of a joint replay that run on this host. All groups must call it. It
/// waits for them, and throws HistoryError once `isCancelled` returns true.
[[nodiscard]] std::uint64_t sumOverHost(const SiteMpi& mpi, std::uint64_t own,
                                        const std::function<bool()>& isCancelled);

} // namespace stopline::agent

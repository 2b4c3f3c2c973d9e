// Turns the conflicts of a replay into the races that a user should see.
#pragma once

#include "replay/protocol/memory_protocol.h"
#include "replay/seeker/questions/data_races/race_detector.h"

namespace stopline::races {

struct Verdict {
    struct Side {
        Access access;
        Site site;
    };
    std::array<Side, 2> sides; ///< a write first
    Conflict conflict;
    /// EqualStores is only a possibility, since the values are not known yet.
    memory::Race::Pattern pattern = memory::Race::Pattern::Other;
    std::vector<Side> further = {};       ///< one for each other line that races at the address
    std::optional<std::size_t> lane = {}; ///< of a vector that stores several scalars of 8 bytes
};

struct Verdicts {
    std::vector<Verdict> races; ///< one for each address in a region, and for each line that writes
    std::vector<Verdict> flags;
    /// The loads and stores of those flags. If there are any, the races may be ordered by them.
    std::set<Address> flagInstructions;
    std::set<std::string> unreadableFiles;
};

[[nodiscard]] Verdicts judgeConflicts(std::span<const Conflict> conflicts, const SiteTable& sites);

} // namespace stopline::races

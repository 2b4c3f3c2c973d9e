// Pairs the calls of one rank of a restarted run with those of the continuous run.
#pragma once

#include "replay/analyses/comparison/restart/call_sequence.h"

namespace stopline::compare {

/// Indices into both sequences of a SequencePair.
struct CallPair {
    std::size_t bad = 0;
    std::size_t good = 0;

    friend auto operator<=>(const CallPair&, const CallPair&) = default;
};

struct SequenceMatch {
    enum class End : std::uint8_t {
        Open, ///< The match ends at the end of a sequence, or at a differing call.
        GoodGoesOn,
        BadGoesOn,
    };
    std::vector<CallPair> pairs; ///< The pairs are in the order of the bad run. The list is never empty.
    CallPair rest;               ///< The first calls after all pairs.
    End end = End::Open;
    /// The pairs before this call of the bad run lie in its set-up. They can support an anchor, but are no
    /// iteration.
    std::size_t endOfSetup = 0;
};

/// Extends a pair with equal tokens in both directions. Going forwards, it passes over calls that only one
/// run makes, as for a checkpoint. It ends where one run leaves the main loop before the other.
[[nodiscard]] SequenceMatch matchSequences(const SequencePair& runs, CallPair anchor);

} // namespace stopline::compare

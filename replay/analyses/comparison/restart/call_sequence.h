// All operations that one rank starts in two runs, in a form that is cheap to search.
#pragma once

#include "replay/analyses/comparison/operation_reader.h"

#include <functional>

namespace stopline::compare {

/// Names a message or a collective in one run. All ranks that take part give it the same name.
struct Meeting {
    std::uint64_t comm = 0;
    int sender = kNoPeer; ///< `sender`, `receiver` and `tag` are unset for a collective.
    int receiver = kNoPeer;
    int tag = kNoTag;
    std::uint32_t ordinal = 0; ///< It counts from 1. Zero means that no other rank is known to take part.

    friend auto operator<=>(const Meeting&, const Meeting&) = default;
};

struct SequencedCall {
    /// The token is equal for the calls of both runs that have the same site, function, peer and members.
    /// Tags do not count, because some programs number them by the iteration.
    std::uint32_t token = 0;
    std::uint32_t serial = 0; ///< Operation::serial
    SiteCall call;
    const trace::CommInfo* comm = nullptr;
    Meeting meeting;
    std::uint64_t sent = 0; ///< A hash of the sent data, or 0 if there is none.
    Block received;         ///< The first block.
    bool telling = false; ///< It is true for data that, unlike a count or a flag, is seldom equal by chance.
    bool blocksAll = false;

    [[nodiscard]] bool hasOtherData(const SequencedCall& other) const {
        return sent != other.sent || received.hash != other.received.hash;
    }
};

struct CallSequence {
    std::unique_ptr<OperationReader> reader; ///< The calls point into it.
    std::vector<SequencedCall> calls;

    /// Returns true if the last call is MPI_Finalize.
    [[nodiscard]] bool isComplete() const {
        return !calls.empty() && calls.back().call.function == trace::FunctionId::Finalize;
    }
};

struct SequencePair {
    RankId rank{0};
    CallSequence good;
    CallSequence bad;
    std::size_t tokens = 0; ///< All tokens are below this number.

    /// `tick` is called often, and may throw.
    [[nodiscard]] static SequencePair read(RunSource& good, RunSource& bad, RankId rank,
                                           const std::function<void()>& tick);
    /// Returns how often each token occurs from the call `from` on.
    [[nodiscard]] std::vector<std::size_t> tokenCounts(const CallSequence& run, std::size_t from = 0) const;
};

} // namespace stopline::compare

// All operations that one rank starts in two runs, in a form that is cheap to search.
#pragma once

#include "replay/analyses/comparison/operation_reader.h"

#include <functional>

namespace stopline::compare {

/// Names a message or a collective in one run. All ranks that take part give it the same name.
struct Meeting {
    std::uint64_t comm = 0;
    int sender = kNoPeer; ///< as the next two, unset for a collective
    int receiver = kNoPeer;
    int tag = kNoTag;
    std::uint32_t ordinal = 0; ///< from 1; 0: no other rank is known to take part

    friend auto operator<=>(const Meeting&, const Meeting&) = default;
};

struct SequencedCall {
    /// Equal for the calls of both runs that have the same site, function, peer and members. Tags do not
    /// count, because some programs number them by the iteration.
    std::uint32_t token = 0;
    std::uint32_t serial = 0; ///< Operation::serial
    SiteCall call;
    const trace::CommInfo* comm = nullptr;
    Meeting meeting;
    std::uint64_t sent = 0; ///< a hash; 0: none
    Block received;         ///< the first block
    bool telling = false;   ///< unlike a count or a flag, the data is seldom equal by chance
    bool blocksAll = false;

    [[nodiscard]] bool hasOtherData(const SequencedCall& other) const {
        return sent != other.sent || received.hash != other.received.hash;
    }
};

struct CallSequence {
    std::unique_ptr<OperationReader> reader; ///< the calls point into it
    std::vector<SequencedCall> calls;

    /// The last call is MPI_Finalize.
    [[nodiscard]] bool isComplete() const {
        return !calls.empty() && calls.back().call.function == trace::FunctionId::Finalize;
    }
};

struct SequencePair {
    RankId rank{0};
    CallSequence good;
    CallSequence bad;
    std::size_t tokens = 0; ///< all are below this

    /// `tick` is called often, and may throw.
    [[nodiscard]] static SequencePair read(RunSource& good, RunSource& bad, RankId rank,
                                           const std::function<void()>& tick);
    /// How often each token occurs from the call `from` on.
    [[nodiscard]] std::vector<std::size_t> tokenCounts(const CallSequence& run, std::size_t from = 0) const;
};

} // namespace stopline::compare

// The steps of a rank that a comparison looks at. They do not depend on the form of the MPI call, so a
// blocking send equals a nonblocking or persistent one, and waits and polls do not count.
#pragma once

#include "replay/model/recording/recording_file.h"
#include "tracelib/format/control/probe_control.h"
#include "tracelib/format/data/type_signature.h"
#include "tracelib/format/event.h"

#include <algorithm>
#include <compare>
#include <map>
#include <vector>

namespace stopline::compare {

/// A source line with MPI calls. The compiler may have given it several addresses.
struct CallSite {
    replay::SiteText text;
    bool ignored = false;
    /// The number of calls so far, by function and peer.
    std::map<std::pair<trace::FunctionId, int>, std::uint64_t> calls = {};
};

struct SiteCall {
    std::uint64_t event = 0; ///< The event at which the call begins.
    trace::FunctionId function{};
    const CallSite* site = nullptr;
    std::uint64_t iteration = 0; ///< The number among the calls of this line to this peer, counted from 1.
};

/// A contiguous part of the packed data of an operation.
struct Block {
    std::uint64_t bytes = 0;
    std::uint64_t hash = 0;
    std::uint64_t position = 0; ///< The position in the content stream. The log has no contents of sent data.
};

struct Operation {
    enum class Kind : std::uint8_t {
        // The program starts these.
        Send,
        Receive,
        Collective,
        Other, ///< one-sided calls, constructors, MPI_Finalize
        // These give it data.
        Delivery, ///< The delivery of a message.
        Result,   ///< The end of a collective.
        Input,    ///< Input from a file or a window.
    };
    /// Operations of two runs can correspond only if their keys are equal.
    struct Key {
        Kind kind = Kind::Other;
        std::uint64_t comm = 0;
        int peer = kNoPeer; ///< A world rank. For a collective, it is the root.
        int tag = kNoTag;
        std::uint64_t name = 0; ///< A hash of the function's plain name. For a Result, it is the ordinal.

        friend auto operator<=>(const Key&, const Key&) = default;
    };

    Key key;
    SiteCall call;           ///< The call that started it, or named the buffer.
    std::uint64_t event = 0; ///< The event at which it happens.
    TimeNs time = 0;
    const trace::CommInfo* comm = nullptr;
    std::uint64_t bytes = 0; ///< The number of bytes that are sent or delivered.
    /// Empty if the log does not have them. Those of data that is sent in place may cover only its start.
    std::vector<Block> blocks = {};
    trace::TypeSignature signature = {}; ///< The signature of sent data.
    int edge = 0;                        ///< It is as in seek::SentElement.
    std::uint64_t ordinal = 0;           ///< The number among the collectives of its communicator.
    trace::Movement movement = trace::Movement::None;
    bool blocksAll = false; ///< It is true for a blocking collective, across which no operation is matched.
    /// The number among the rank's started operations, counted from 0. Data has the number of its start.
    std::uint64_t serial = 0;
    bool skipped = false; ///< See RankAlignment.

    [[nodiscard]] bool isStarted() const { return key.kind <= Kind::Other; }
    [[nodiscard]] bool ignored() const { return call.site->ignored; }
};

[[nodiscard]] inline std::uint64_t totalBytes(const std::vector<Block>& blocks) {
    std::uint64_t sum = 0;
    for (const Block& block : blocks) {
        sum += block.bytes;
    }
    return sum;
}

[[nodiscard]] inline bool sameData(const std::vector<Block>& one, const std::vector<Block>& other) {
    return std::ranges::equal(one, other, {}, &Block::hash, &Block::hash);
}

} // namespace stopline::compare

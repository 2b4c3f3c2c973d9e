// The statements of one rank on which some values depend. See resources/docs/internals/dependences.md.
#pragma once

#include "replay/protocol/experiment_protocol.h"

namespace stopline::dependences {

/// The type of an edge. A path has that of its weakest edge.
enum class Kind : std::uint8_t { Control = 1, Index, Value };

/// The best path from something to the values that were asked for.
struct Path {
    Kind kind = Kind::Value;
    int distance = 0;         ///< in statements
    std::uint32_t reader = 0; ///< the next statement on it
    bool isScrambled = false; ///< it passes a hash or a string function, where any bits are normal

    [[nodiscard]] bool isBetterThan(const Path& other) const {
        return std::pair(kind, other.distance) > std::pair(other.kind, distance);
    }
    auto fields() { return std::tie(kind, distance, reader, isScrambled); }
};

/// Memory or a register at a moment.
struct Place {
    seek::Mark moment = {};
    seek::Address address = 0;
    std::uint64_t size = 0; ///< It is zero if there is no place.
    bool real = false;
    auto fields() { return std::tie(moment, address, size, real); }
};

struct Seed {
    Place place = {};
    bool awaitsStore = false; ///< the next store to the place brings the value
    Path path = {};
    auto fields() { return std::tie(place, awaitsStore, path); }
};

/// All executions of a source line that the values depend on.
struct Statement {
    seek::Spot spot = {}; ///< The spot of the nearest execution.
    Path path = {};
    Place stored = {}; ///< the nearest read of a value that it has stored
    bool computes = false;
    auto fields() { return std::tie(spot, path, stored, computes); }
};

/// A value at which the record ends. A search for its origin goes on from there.
struct Source {
    enum class Why : std::uint8_t {
        Abnormal, ///< it seems unset, overflowed or of another type
        Call,     ///< a message, an input or another logged call has written it
        Earlier,
    };
    Why why = Why::Earlier;
    Place place = {};
    Path path = {};
    seek::Spot user = {}; ///< the instruction that has computed with it, after any copies
    auto fields() { return std::tie(why, place, path, user); }
};

struct Graph {
    std::vector<Statement> statements = {};  ///< the first ones stand for the readers of the seeds
    std::vector<Source> sources = {};        ///< a few for each instruction that reads any
    std::vector<std::uint32_t> unswept = {}; ///< the seeds that could not be recorded
    auto fields() { return std::tie(statements, sources, unswept); }
};

struct Request {
    static constexpr std::string_view kName = "dependence";
    using Result = Graph;
    std::vector<Seed> seeds = {};
    auto fields() { return std::tie(seeds); }
};

/// Reads the bytes of a place.
struct BytesRequest {
    static constexpr std::string_view kName = "bytes";
    using Result = std::string;
    Place read = {};
    auto fields() { return std::tie(read); }
};

/// The result is true if the instruction at the moment only multiplies the number by zero.
struct ZeroFactorRequest {
    static constexpr std::string_view kName = "zero factor";
    using Result = bool;
    seek::Mark moment = {};
    std::string number = {};
    auto fields() { return std::tie(moment, number); }
};

} // namespace stopline::dependences

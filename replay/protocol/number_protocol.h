// Compares two runs by the numbers that they compute. See resources/docs/internals/numbers.md.
#pragma once

#include "replay/protocol/experiment_protocol.h"

namespace stopline::numbers {

/// One executed floating-point operation of one lane. A subtraction is an addition of the negated operand.
struct Operation {
    enum class Kind : std::uint8_t { Add, Multiply, Divide, Unary, FromInteger };
    Kind kind = Kind::Add;
    bool isSingle = false;
    double first = 0;
    double second = 0;
    double result = 0;
    auto fields() { return std::tie(kind, isSingle, first, second, result); }
};

/// An operation, with those before and after it in its thread and lane.
struct Pattern {
    static constexpr std::size_t kRadius = 15;
    std::vector<Operation> operations = {};
    int line = 0;
    auto fields() { return std::tie(operations, line); }
};

/// A number at which an origin query can start.
struct Held {
    seek::Mark moment = {};
    seek::Cell cell = {}; ///< If it has no bytes, there is no such number.
    auto fields() { return std::tie(moment, cell); }
};

struct Execution {
    Operation operation = {};
    seek::Spot spot = {};
    Held result = {};
    auto fields() { return std::tie(operation, spot, result); }
};

/// The part of a run that the requests below examine, and what they compare it with.
struct Parameters {
    /// The part begins after this event's call. Zero means at the oldest checkpoint.
    std::uint64_t fromEvent = 0;
    /// The part ends before this event's call. Zero means before the last logged call.
    std::uint64_t toEvent = 0;
    std::uint64_t mostOperations = UINT64_MAX;
    std::uint64_t mostNumbers = UINT64_MAX; ///< The limit for the distinct numbers in a summary.
    bool isCoarse = false;                  ///< numbers count as equal with fewer equal digits
    std::string known = {};                 ///< the union of the summaries' numbers
    double wanted = 0;
    Pattern pattern = {};
    auto fields() {
        return std::tie(fromEvent, toEvent, mostOperations, mostNumbers, isCoarse, known, wanted, pattern);
    }
};

struct Summary {
    std::string numbers = {}; ///< a NumberSet
    std::uint64_t operations = 0;
    /// The event after which a limit was reached, or zero if the summary is complete.
    std::uint64_t cutAt = 0;
    auto fields() { return std::tie(numbers, operations, cutAt); }
};

/// An operation that makes a foreign number, although this rank has not computed its operands from one.
struct Root {
    /// The least telling kind comes first.
    enum class Kind : std::uint8_t {
        None,
        Rounding, ///< its operands cancel, and the good run has nearly the same ones
        Sum,      ///< it begins a sum of known terms
        Other,
    };
    Kind kind = Kind::None;
    std::uint64_t depth = 0; ///< of the chain of foreign numbers, without additions
    bool reachesWanted = false;
    Execution execution = {};
    Held foreignOperand = {}; ///< from another rank, an earlier time, a constant or an input
    Pattern pattern = {};
    [[nodiscard]] auto weight() const {
        return std::tuple(kind > Kind::Rounding, reachesWanted, depth, kind);
    }
    auto fields() { return std::tie(kind, depth, reachesWanted, execution, foreignOperand, pattern); }
};

struct Counterpart {
    int score = 0;
    Execution execution = {};
    auto fields() { return std::tie(score, execution); }
};

/// The stores of one source line in one function.
struct Stores {
    seek::Spot spot = {};
    std::uint64_t functionBytes = 0; ///< tells most versions of the function apart
    std::uint64_t bytes = 0;
    bool isExact = true;
    auto fields() { return std::tie(spot, functionBytes, bytes, isExact); }
};

/// Summarises the numbers of the good run.
struct SummaryRequest {
    static constexpr std::string_view kName = "number summary";
    using Result = Summary;
    Parameters parameters = {};
    auto fields() { return std::tie(parameters); }
};

/// Finds the root of `wanted`, or else that with the longest chain of foreign numbers.
struct RootRequest {
    static constexpr std::string_view kName = "number root";
    using Result = Root;
    Parameters parameters = {};
    auto fields() { return std::tie(parameters); }
};

/// Finds the operations that fit the pattern's centre, with different results.
struct CounterpartsRequest {
    static constexpr std::string_view kName = "number counterparts";
    using Result = std::vector<Counterpart>;
    Parameters parameters = {};
    auto fields() { return std::tie(parameters); }
};

/// The result is in the order of each line's first store.
struct StoresRequest {
    static constexpr std::string_view kName = "number stores";
    using Result = std::vector<Stores>;
    Parameters parameters = {};
    auto fields() { return std::tie(parameters); }
};

/// Unites two NumberSets. Their sizes are powers of two, and the smaller one repeats.
inline void unite(std::string& numbers, std::string other) {
    if (other.size() > numbers.size()) {
        numbers.swap(other);
    }
    for (std::size_t i = 0; !other.empty() && i < numbers.size(); ++i) {
        numbers[i] = char(numbers[i] | other[i & (other.size() - 1)]);
    }
}

} // namespace stopline::numbers

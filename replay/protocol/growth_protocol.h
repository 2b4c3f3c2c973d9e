// The size of a rank's numbers over the time steps. See resources/docs/internals/growth.md.
#pragma once

#include "replay/protocol/number_protocol.h"

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::growth {

/// Memory with floating-point numbers. Heap addresses differ between checkpoints, so a block is known by its
/// size.
struct Array {
    seek::Address begin = 0; ///< It is zero for a block on the heap.
    std::uint64_t bytes = 0; ///< It is zero for the data of a message.
    bool isSingle = false;
    std::uint64_t ordinal = 0; ///< among the blocks of that size
    std::uint64_t rows = 1;    ///< many blocks of one size count as one array

    friend bool operator==(const Array&, const Array&) = default;
    auto fields() { return std::tie(begin, bytes, isSingle, ordinal, rows); }
};

/// The finite numbers that have changed since the last sample. Masks and unset memory therefore do not count.
struct Sample {
    std::uint64_t index = 0; ///< in SurveyRequest::events
    double size = 0;         ///< the largest magnitude
    double change = 0;       ///< The largest change. The next three members describe its cell.
    double before = 0;
    double value = 0;
    std::uint64_t offset = 0;
    bool reverses = false;   ///< the cell of the last sample has changed in the other direction
    std::uint64_t call = 0;  ///< The call before which the sample was taken, or which has delivered its data.
    std::uint64_t piece = 0; ///< among the buffers that this call has filled
    auto fields() { return std::tie(index, size, change, before, value, offset, reverses, call, piece); }
};

struct Series {
    Array array = {};
    std::vector<Sample> samples = {}; ///< only those with a change
    double typical = 0;               ///< the median magnitude at the first one, without zeros
    auto fields() { return std::tie(array, samples, typical); }
};

struct Survey {
    std::vector<Series> series = {};       ///< in the order of the request
    std::vector<std::uint64_t> calls = {}; ///< The call of each event, or zero if it lies before the history.
    auto fields() { return std::tie(series, calls); }
};

struct Element {
    numbers::Held held = {};
    std::string name = {};     ///< empty if it is unknown
    std::string function = {}; ///< The function in whose frame the name is valid.
    auto fields() { return std::tie(held, name, function); }
};

/// Finds the arrays that hold these cells.
struct ArraysRequest {
    static constexpr std::string_view kName = "growth arrays";
    using Result = std::vector<Array>;
    seek::Mark moment = {};
    std::vector<seek::Cell> cells = {};
    auto fields() { return std::tie(moment, cells); }
};

/// Samples the arrays, and blocks like them, before the calls of the events. Without arrays, it samples the
/// data that was received between the events, which needs no replay.
struct SurveyRequest {
    static constexpr std::string_view kName = "growth survey";
    using Result = Survey;
    std::vector<Array> arrays = {};
    std::vector<std::uint64_t> events = {}; ///< They ascend.
    auto fields() { return std::tie(arrays, events); }
};

struct ElementRequest {
    static constexpr std::string_view kName = "growth element";
    using Result = Element;
    Array array = {};
    Sample sample = {};
    auto fields() { return std::tie(array, sample); }
};

} // namespace stopline::growth

// The requests that are too small for a header of their own.
#pragma once

#include "replay/protocol/seek_protocol.h"

namespace stopline::seek {

/// The spot before the query's mark.
struct StepRequest {
    static constexpr std::string_view kName = "step";
    using Result = Spot;
    enum class Way : std::uint8_t { Into, Over, Out };
    Way way = Way::Into;
    auto fields() { return std::tie(way); }
};

struct LastHit {
    Spot spot = {};
    int site = 0; ///< The id of the Site that was hit.
    auto fields() { return std::tie(spot, site); }
};

/// The last hit before the query's mark.
struct LastHitRequest {
    static constexpr std::string_view kName = "last hit";
    using Result = LastHit;
    std::vector<Site> sites;
    auto fields() { return std::tie(sites); }
};

/// The last spot of a rank that has exited.
struct LastLineRequest {
    static constexpr std::string_view kName = "last line";
    using Result = Spot;
};

struct Evaluation {
    Mark moment = {};       ///< The query's mark, as hops.
    std::string reply = {}; ///< The helper's JSON.
    auto fields() { return std::tie(moment, reply); }
};

/// Calls gdb's helper calls.evaluate at the query's mark.
struct EvaluateRequest {
    static constexpr std::string_view kName = "evaluate";
    using Result = Evaluation;
    std::string arguments; ///< JSON
    auto fields() { return std::tie(arguments); }
};

/// The parts of the call that sends this element.
struct CallDataRequest {
    static constexpr std::string_view kName = "call data";
    using Result = std::vector<PayloadPart>;
    SentElement sent;
    auto fields() { return std::tie(sent); }
};

/// The return addresses of a call, innermost first.
struct CallStackRequest {
    static constexpr std::string_view kName = "call stack";
    using Result = std::vector<Address>;
    std::uint64_t event = 0; ///< the call's begin
    auto fields() { return std::tie(event); }
};

/// The spot that has printed a line.
struct OutputRequest {
    static constexpr std::string_view kName = "output";
    using Result = Spot;
    std::string text = {};
    int stream = 1;
    std::uint64_t occurrence = 0; ///< Equal lines count from 1. Zero means that the line is unique.
    std::uint64_t nearEvent = 0;  ///< where to look first
    auto fields() { return std::tie(text, stream, occurrence, nearEvent); }
};

/// The result of a request that only has an effect.
struct Done {};

/// Takes a checkpoint at the query's mark.
struct CheckpointRequest {
    static constexpr std::string_view kName = "checkpoint";
    using Result = Done;
    std::uint64_t stop = 0;
    std::uint64_t event = 0; ///< of that stop
    auto fields() { return std::tie(stop, event); }
};

/// Translates an address between the past process and the live one.
struct AddressRequest {
    static constexpr std::string_view kName = "address";
    using Result = Address;
    enum class Direction : std::uint8_t { ToLive, ToPast };
    Direction direction = Direction::ToLive;
    Address address = 0;
    auto fields() { return std::tie(direction, address); }
};

struct LogBytes {
    std::uint64_t firstKept = 0; ///< position of the stream
    std::string bytes = {};
    auto fields() { return std::tie(firstKept, bytes); }
};

/// Reads bytes of the data log. The agent answers it without a seeker.
struct LogRequest {
    static constexpr std::string_view kName = "log";
    using Result = LogBytes;
    int stream = 0;
    LogRange range = {};
    auto fields() { return std::tie(stream, range); }
};

} // namespace stopline::seek

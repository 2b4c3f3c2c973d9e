// The requests that are too small for a header of their own. Each says which part of the Answer it fills.
#pragma once

#include "replay/protocol/seek_protocol.h"

namespace stopline::seek {

/// The spot before the query's mark.
struct StepRequest {
    static constexpr std::string_view kName = "step";
    enum class Way : std::uint8_t { Into, Over, Out };
    Way way = Way::Into;
    auto fields() { return std::tie(way); }
};

/// The spot and the site of the last hit before the query's mark.
struct LastHitRequest {
    static constexpr std::string_view kName = "last hit";
    std::vector<Site> sites;
    auto fields() { return std::tie(sites); }
};

/// The last spot of a rank that has exited.
struct LastLineRequest {
    static constexpr std::string_view kName = "last line";
    static auto fields() { return std::tie(); }
};

/// The result is a string with the reply of gdb's helper calls.evaluate at the query's mark.
struct EvaluateRequest {
    static constexpr std::string_view kName = "evaluate";
    std::string arguments; ///< JSON
    auto fields() { return std::tie(arguments); }
};

/// The parts of the call that sends this element.
struct CallDataRequest {
    static constexpr std::string_view kName = "call data";
    SentElement sent;
    auto fields() { return std::tie(sent); }
};

struct CallStackRequest {
    static constexpr std::string_view kName = "call stack";
    std::uint64_t event = 0; ///< the call's begin
    auto fields() { return std::tie(event); }
};

/// The spot that has printed a line.
struct OutputRequest {
    static constexpr std::string_view kName = "output";
    std::string text = {};
    int stream = 1;
    std::uint64_t occurrence = 0; ///< among equal lines, from 1; 0: the line is unique
    std::uint64_t nearEvent = 0;  ///< where to look first
    auto fields() { return std::tie(text, stream, occurrence, nearEvent); }
};

/// Takes a checkpoint at the query's mark.
struct CheckpointRequest {
    static constexpr std::string_view kName = "checkpoint";
    std::uint64_t stop = 0;
    std::uint64_t event = 0; ///< of that stop
    auto fields() { return std::tie(stop, event); }
};

/// Translates an address between the past process and the live one.
struct AddressRequest {
    static constexpr std::string_view kName = "address";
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

/// The agent answers it with LogBytes.
struct LogRequest {
    static constexpr std::string_view kName = "log";
    int stream = 0;
    LogRange range = {};
    auto fields() { return std::tie(stream, range); }
};

} // namespace stopline::seek

// The part of a rank's past that a scan covers. See resources/docs/internals/scan.md.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>

namespace stopline::seek {

/// A moment between two MPI calls. It is the last pass through the head of ScanRange::loop, or else the
/// entry of the second call.
struct ScanBorder {
    std::uint64_t after = 0;  ///< an event of the first call
    std::uint64_t before = 0; ///< An event of the second call, or zero if there is no border.
    friend bool operator==(const ScanBorder&, const ScanBorder&) = default;
    auto fields() { return std::tie(after, before); }
};

struct TimeLoop {
    std::string file = {}; ///< If it is empty, only the loop's calls are known.
    int head = 0;
    int firstCallLine = 0;
    friend bool operator==(const TimeLoop&, const TimeLoop&) = default;
    auto fields() { return std::tie(file, head, firstCallLine); }
};

struct ScanRange {
    ScanBorder from = {};
    ScanBorder to = {};
    TimeLoop loop = {};
    bool exited = false;          ///< the past ends with the rank's log, not at the query's mark
    int ranksOnHost = 1;          ///< So many ranks of the host are scanned at the same time.
    std::string keptSources = {}; ///< see source::setKeptSources()
    friend bool operator==(const ScanRange&, const ScanRange&) = default;
    auto fields() { return std::tie(from, to, loop, exited, ranksOnHost, keptSources); }
};

} // namespace stopline::seek

// A HistoryStart of any size, for the programs that may allocate.
#pragma once

#include "tracelib/format/history_start.h"

#include <optional>
#include <vector>

namespace stopline::trace {

/// Describes the events of a rank before the first kept one. The fields are those of HistoryStart.
struct StartState {
    /// A start with more counts is incomplete. This many take 3 MiB.
    static constexpr std::uint32_t kMostCounts = 1U << 17U;

    std::uint64_t position = 0;
    std::uint64_t firstEvent = 0;
    std::uint64_t requests = 0;
    std::uint64_t messages = 0;
    std::uint32_t comms = 0;
    bool isIncomplete = false;
    bool hasThreads = false;
    std::vector<StartCall> calls = {};
    std::vector<StartRequest> open = {};
    std::vector<StartCount> counts = {};

    /// Has the format of packStart().
    [[nodiscard]] std::vector<std::byte> packed() const;
    /// Returns nothing for damaged bytes.
    [[nodiscard]] static std::optional<StartState> unpack(std::span<const std::byte> bytes);
};

} // namespace stopline::trace

#include "tracelib/reader/start_state.h"

#include <algorithm>
#include <cstring>
#include <limits>

namespace stopline::trace {

namespace {

/// This is the part of a HistoryStart before its arrays.
struct PackedStartHead {
    std::uint64_t position;
    std::uint64_t firstEvent;
    std::uint64_t requests;
    std::uint64_t messages;
    std::uint32_t comms;
    std::uint32_t incomplete;
    std::uint32_t callCount;
    std::uint32_t requestCount;
    std::uint32_t countCount;
    std::uint32_t threads;
};
static_assert(sizeof(PackedStartHead) == offsetof(HistoryStart, calls) &&
              offsetof(PackedStartHead, threads) == offsetof(HistoryStart, threads));

template <typename Row>
std::vector<Row> takeStartRows(std::span<const std::byte>& bytes, std::size_t count) {
    std::vector<Row> rows(count);
    const std::span target = std::as_writable_bytes(std::span(rows));
    std::ranges::copy(bytes.first(target.size()), target.begin());
    bytes = bytes.subspan(target.size());
    return rows;
}

} // namespace

std::vector<std::byte> StartState::packed() const {
    const PackedStartHead head{.position = position,
                               .firstEvent = firstEvent,
                               .requests = requests,
                               .messages = messages,
                               .comms = comms,
                               .incomplete = isIncomplete ? 1U : 0U,
                               .callCount = std::uint32_t(calls.size()),
                               .requestCount = std::uint32_t(open.size()),
                               .countCount = std::uint32_t(counts.size()),
                               .threads = hasThreads ? 1U : 0U};
    std::vector<std::byte> bytes(sizeof head);
    std::memcpy(bytes.data(), &head, sizeof head);
    bytes.append_range(std::as_bytes(std::span(calls)));
    bytes.append_range(std::as_bytes(std::span(open)));
    bytes.append_range(std::as_bytes(std::span(counts)));
    return bytes;
}

std::optional<StartState> StartState::unpack(std::span<const std::byte> bytes) {
    constexpr std::uint64_t kLargest = std::numeric_limits<std::uint64_t>::max() / 4;
    PackedStartHead head{};
    if (bytes.size() < sizeof head) {
        return std::nullopt;
    }
    std::memcpy(&head, bytes.data(), sizeof head);
    bytes = bytes.subspan(sizeof head);
    if (head.callCount > HistoryStart::kMaxCalls || head.requestCount > HistoryStart::kMaxRequests ||
        head.countCount > kMostCounts ||
        std::max({head.firstEvent, head.requests, head.messages}) > kLargest ||
        bytes.size() != head.callCount * sizeof(StartCall) + head.requestCount * sizeof(StartRequest) +
                            head.countCount * sizeof(StartCount)) {
        return std::nullopt;
    }
    StartState start{.position = head.position,
                     .firstEvent = head.firstEvent,
                     .requests = head.requests,
                     .messages = head.messages,
                     .comms = head.comms,
                     .isIncomplete = head.incomplete != 0,
                     .hasThreads = head.threads != 0};
    start.calls = takeStartRows<StartCall>(bytes, head.callCount);
    start.open = takeStartRows<StartRequest>(bytes, head.requestCount);
    start.counts = takeStartRows<StartCount>(bytes, head.countCount);
    const auto isDamaged = [](const StartCount& one) {
        return one.count > kLargest || one.what > Counted::Seen;
    };
    if (std::ranges::any_of(start.counts, isDamaged)) {
        return std::nullopt;
    }
    return start;
}

} // namespace stopline::trace

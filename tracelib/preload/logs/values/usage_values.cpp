#include "tracelib/preload/logs/values/usage_values.h"

#include "tracelib/format/logs/tagged_values.h"
#include "tracelib/preload/logs/values/values.h"
#include "tracelib/preload/rank/process/rank.h"

#include <algorithm>
#include <array>
#include <sys/resource.h>

namespace stopline::preload {

namespace {

constexpr auto kFirstUsageTag = static_cast<std::size_t>(trace::ValueTag::UsageEnd);
/// The result comes first, and the words of the structure follow. Each has the tag of its index.
using UsageWords = std::array<std::int64_t, 1 + sizeof(rusage) / sizeof(std::int64_t)>;
static_assert(kFirstUsageTag + UsageWords().size() <= 1U << trace::kValueTagBits);

constinit UsageWords lastGivenUsage{};
constinit UsageWords lastNotedUsage{};

bool isUsageGiven() {
    const trace::ValueReader& log = valueLog.following.log;
    return trace::isUsage(log.kind(), log.value()) && log.event() == rank.recorder.lastEvent();
}

/// Returns false if the log ends among the words.
bool takeGivenUsage() {
    while (isUsageGiven()) {
        const std::int64_t item = takeGiven();
        const std::size_t index = static_cast<std::size_t>(trace::tagOf(item)) - kFirstUsageTag;
        if (index < lastGivenUsage.size()) {
            lastGivenUsage[index] += trace::payloadOfValue(item);
        }
        if (index == 0) {
            return true;
        }
    }
    return false;
}

void noteUsage(const UsageWords& words) {
    for (std::size_t index = words.size(); index-- > 0;) {
        if (index == 0 || words[index] != lastNotedUsage[index]) {
            const auto tag = static_cast<trace::ValueTag>(kFirstUsageTag + index);
            noteValue(trace::kTaggedValue, trace::taggedValue(tag, words[index] - lastNotedUsage[index]));
        }
    }
    lastNotedUsage = words;
}

} // namespace

void exchangeUsage(std::int64_t& result, std::span<std::byte> structure) {
    if (valueLog.early || rank.replays()) {
        return;
    }
    if (valueLog.following.on) {
        passHashes();
    }
    const bool follows = valueLog.following.on && valueLog.following.log.kind() != trace::ValueKind::None;
    if (follows && !isUsageGiven()) {
        return; // the log of an earlier release has none, and still serves the other values
    }
    valueLog.busy = true;
    UsageWords words = lastNotedUsage;
    if (follows && takeGivenUsage()) {
        words = lastGivenUsage;
        result = words[0];
        std::ranges::copy(std::as_bytes(std::span(words).subspan(1)).first(structure.size()),
                          structure.begin());
    } else {
        words[0] = result;
        std::ranges::copy(structure, std::as_writable_bytes(std::span(words).subspan(1)).begin());
    }
    noteUsage(words);
    valueLog.busy = false;
}

} // namespace stopline::preload

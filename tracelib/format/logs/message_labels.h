// Names of messages in the call stream of a long history. See resources/docs/internals/history.md.
//
// The labels of a call are the data of input records before that call's own record. The key of such an input
// is the key of the call. An ordinary replay passes over them.
#pragma once

#include "tracelib/format/logs/input_record.h"

#include <compare>

namespace stopline::trace {

/// These are the values of CallRecord::arguments for these inputs. In the first, a Sent effect follows each
/// label.
inline constexpr std::uint32_t kSendLabels = 2;
inline constexpr std::uint32_t kReceiveLabels = 3;

/// This is Payload::position for received data that the log lacks.
inline constexpr std::uint64_t kAbsentContents = ~std::uint64_t{0};

/// MPI delivers the messages of a channel to one rank in the order in which they were sent.
struct MessageChannel {
    static constexpr std::int32_t kAny = -1;
    static constexpr std::int32_t kCollectiveTag = -2;

    std::uint64_t communicator = 0; ///< This is the id that all its members derive.
    std::int32_t source = 0;        ///< This is the sender's rank in the communicator.
    std::int32_t tag = 0;

    /// Returns whether a receive with this pattern can match a message of `other`.
    [[nodiscard]] constexpr bool accepts(const MessageChannel& other) const {
        return communicator == other.communicator && (source == kAny || source == other.source) &&
               (tag == other.tag || (tag == kAny && other.tag != kCollectiveTag));
    }
    [[nodiscard]] constexpr bool isExact() const { return source != kAny && tag != kAny; }
    [[nodiscard]] constexpr std::uint64_t hash() const {
        constexpr std::uint64_t kOdd = 0x9e3779b97f4a7c15ULL;
        const std::uint64_t pair = std::uint64_t{std::uint32_t(source)} << 32 | std::uint32_t(tag);
        const std::uint64_t mixed = (communicator ^ pair) * kOdd;
        return (mixed ^ mixed >> 32) * kOdd >> 16;
    }
    friend constexpr auto operator<=>(const MessageChannel&, const MessageChannel&) = default;
};

/// Names one message of a call. Empty messages have no name, and count in no channel.
struct MessageLabel {
    enum class Kind : std::uint8_t {
        Sent,
        Posted, ///< A later call completes this receive. The channel is its pattern.
        Empty,  ///< Such a receive has got no data.
        Kept,   ///< A message has arrived, and the log has its contents.
        Absent, ///< the log lacks them. These labels cover the call's absent payloads in their order.
    };

    MessageChannel channel = {};
    Kind kind = Kind::Sent;
    /// The agent sets this for a replay. In a Kept label it means that the sender regenerates the message all
    /// the same. In an Absent label it means that the ordinal is the lowest possible.
    std::uint8_t isFlagged = 0;
    std::uint16_t unused = 0;
    /// In a Sent label, this is the receiver's rank in the job. Otherwise it is the number of a posted
    /// receive, or 0 without one.
    std::uint32_t partner = 0;
    std::uint64_t bytes = 0;
    // The agent of a replay fills these in.
    std::uint64_t ordinal = 0; ///< Messages count from 0 in their channel.
    /// In an Absent label, this is where the content stream takes the message, or kAbsentContents.
    std::uint64_t position = 0;
};
static_assert(sizeof(MessageLabel) == 48, "stored histories have this size");

/// Returns null if the valid record holds no labels.
[[nodiscard]] inline const InputRecord* asLabels(const CallRecord& record) {
    return record.arguments == kSendLabels || record.arguments == kReceiveLabels ? asInput(record) : nullptr;
}

/// Calls `visit(label, effect)`. The effect describes the data of a Sent label, and is null for the others.
template <typename Visit>
void forEachLabel(const InputRecord& labels, Visit visit) {
    for (std::span<const std::byte> rest = labels.data(); rest.size() >= sizeof(MessageLabel);) {
        const auto& label = *reinterpret_cast<const MessageLabel*>(rest.data());
        rest = rest.subspan(sizeof label);
        const Effect* effect = nullptr;
        if (label.kind == MessageLabel::Kind::Sent) {
            effect = reinterpret_cast<const Effect*>(rest.data());
            if (rest.size() < sizeof(Effect) + sizeof(Payload) || effectBytes(*effect) > rest.size()) {
                return;
            }
            rest = rest.subspan(effectBytes(*effect));
        }
        visit(label, effect);
    }
}

} // namespace stopline::trace

// Shared memory for a long history, between the library (L), the agent (A) and its log writer (W).
// See resources/docs/internals/history.md.
#pragma once

#include "tracelib/format/logs/message_labels.h"

#include <atomic>

namespace stopline::trace {

/// Why the messages of a rank can no longer be counted. Its log then ends.
enum class CountingObstacle : std::uint32_t { None, FailedCall, CombinedRequest, ForeignPeer };

/// Cuts are numbered from 1. Each word below holds the number of the latest cut that has reached its state.
struct HistoryControl {
    static constexpr std::uint64_t kOwedBits = 4096;

    std::uint32_t isOn;                   // A
    std::uint32_t hashesAll;              // A: 1 means that every message has a hash, and not only a sample.
    std::int64_t longestPauseNs;          // A
    std::atomic<std::uint32_t> second;    // A: Counts the seconds from 1.
    std::atomic<std::uint32_t> wantedCut; // A
    std::atomic<std::uint32_t> takenCut;  // L: Released after `cutPosition`.
    std::atomic<std::uint32_t> forkedCut; // L: The rank has forked, or `wasRefused`.
    std::atomic<std::uint32_t> releasedCut; // A: A futex word. The rank need not wait any longer.
    std::atomic<std::uint32_t> resumedCut;  // L: Released after `pauseNs`.
    /// W: Released after `owed`. Until then the rank keeps everything.
    std::atomic<std::uint32_t> settledCut;
    std::atomic<CountingObstacle> obstacle; // L
    std::uint32_t wasRefused;               // L
    std::int64_t pauseNs;                   // L
    LogPosition cutPosition;                // L
    /// L: 1 means that the order of a busy atomic operation is not logged.
    std::atomic<std::uint32_t> lacksAtomicOrder;
    /// W: A bit is set for each channel with messages that were sent before a cut, and have not arrived.
    std::atomic<std::uint64_t> owed[kOwedBits / 64];

    [[nodiscard]] static constexpr std::uint64_t owedBit(const MessageChannel& channel) {
        return channel.hash() % kOwedBits;
    }
    /// Returns whether a message of this channel may cross a cut.
    [[nodiscard]] bool mustKeep(const MessageChannel& channel) const {
        const std::uint64_t bit = owedBit(channel);
        return settledCut.load(std::memory_order_acquire) != takenCut.load(std::memory_order_relaxed) ||
               (owed[bit / 64].load(std::memory_order_relaxed) >> bit % 64 & 1) != 0;
    }
};

/// Controls a past process that gets its messages from the replays of the other ranks. The agent sets all
/// fields.
struct JointControl {
    std::int32_t exchangeDescriptor; ///< Zero means that this is an ordinary replay.
    std::int32_t rank;
    std::uint64_t exchangeBytes;
    // The remaining fields concern a rank that is saved.
    /// This file gets a SentHash for each send from `firstEvent` on. Zero means that there is no file.
    std::int32_t hashesDescriptor;
    std::uint64_t firstEvent;
    /// At or soon after event i, the replay takes the checkpoint of DataControl::slots[1 + i]. Zero means
    /// that it takes none.
    std::uint64_t checkpointEvents[2];
};

struct SentHash {
    std::uint64_t position; ///< This is the position of the effect in the call stream.
    std::uint64_t hash;
};

} // namespace stopline::trace

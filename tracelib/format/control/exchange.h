// The shared memory through which the replays of a group pass messages. See
// resources/docs/internals/history.md.
//
// A sender takes a block, fills it and pushes it on the receiver's stack of arrivals. The receiver files its
// arrivals by name, and pushes a used block on its sender's stack of returns. Pushes release and takes
// acquire, so a block belongs to one process at a time. Nothing here waits.
#pragma once

#include "tracelib/format/logs/message_labels.h"

#include <atomic>

namespace stopline::trace {

struct MessageName {
    MessageChannel channel = {};
    std::uint64_t ordinal = 0;

    friend constexpr bool operator==(const MessageName&, const MessageName&) = default;
};

struct alignas(64) MessageBlock {
    std::uint64_t next; ///< This is the offset of the next block, or 0.
    MessageName name;
    std::uint64_t bytes;
    std::int32_t owner;
    std::uint32_t sizeClass; ///< The block has 2^sizeClass bytes.
    bool isRefusal;          ///< It stands for a message that is to be dropped when it arrives.

    [[nodiscard]] std::byte* data() { return reinterpret_cast<std::byte*>(this + 1); }
};

struct alignas(64) Mailbox {
    enum class Activity : std::uint32_t { Preparing, Running, Receiving, Throttled, Closed };
    static constexpr std::size_t kBuckets = 16384;

    std::atomic<std::uint64_t> arrivals;
    std::atomic<std::uint64_t> returns;
    /// This is the size of the unconsumed messages that this rank has sent.
    std::atomic<std::uint64_t> unconsumedBytes;
    std::atomic<Activity> activity;
    std::atomic<std::uint32_t> bell; ///< This futex word grows with each arrival.

    // The rank's agent publishes these to its group.
    alignas(64) std::atomic<std::uint64_t> doneCalls;
    std::atomic<std::uint64_t> wantedCalls;
    /// It is 1 once a saved rank has reached the end of the wanted time.
    std::atomic<std::uint32_t> hasFinished;

    // Only the rank's replay uses the rest, or its agent while no replay runs.
    MessageName awaited;
    std::uint64_t comparedMessages;
    std::uint64_t sentHashes;
    std::uint64_t wrongReductionEvent; ///< This is the event of the first contribution that differs, or 0.
    std::uint64_t wrongReductionSite;
    std::uint64_t freeBlocks[64]; ///< They are indexed by their size class.
    std::uint64_t buckets[kBuckets];
};

struct alignas(64) ExchangeHeader {
    std::uint64_t bytes;
    std::int32_t ranks;
    std::atomic<std::uint32_t> isOver; ///< 1 means that all replays are to end.
    std::atomic<std::uint64_t> usedBytes;
};

/// One rank's view of the memory, which it does not own. The rank's replay, its agent and a relay each make
/// their own view.
class Exchange {
  public:
    /// A sender with more than this lets the other ranks catch up.
    static constexpr std::uint64_t kMostUnconsumedBytes = std::uint64_t{32} << 20;

    constexpr Exchange() = default;
    Exchange(void* memory, std::int32_t rank) : m_memory(static_cast<std::byte*>(memory)), m_rank(rank) {}

    /// Returns the size of the header and the mailboxes.
    [[nodiscard]] static constexpr std::uint64_t fixedBytes(std::int32_t ranks) {
        return sizeof(ExchangeHeader) + std::uint64_t(ranks) * sizeof(Mailbox);
    }
    /// Prepares zeroed memory.
    void initialise(std::uint64_t bytes, std::int32_t ranks) const;

    [[nodiscard]] bool exists() const { return m_memory != nullptr; }
    [[nodiscard]] ExchangeHeader& header() const { return *reinterpret_cast<ExchangeHeader*>(m_memory); }
    [[nodiscard]] Mailbox& mailbox(std::int32_t rank) const {
        return reinterpret_cast<Mailbox*>(&header() + 1)[rank];
    }
    [[nodiscard]] Mailbox& own() const { return mailbox(m_rank); }

    /// Returns null if the memory is used up.
    [[nodiscard]] MessageBlock* allocate(const MessageName& name, std::uint64_t bytes) const;
    /// Returns true if the receiver may be waiting on its bell.
    [[nodiscard]] bool post(MessageBlock& block, std::int32_t receiver) const;

    /// Files the arrivals.
    void collect() const;
    /// Returns null if the message has not arrived. release() must follow.
    [[nodiscard]] MessageBlock* take(const MessageName& name) const;
    void release(MessageBlock& block) const;
    /// Drops a message, now or when it arrives. Returns false if the memory is used up.
    [[nodiscard]] bool refuse(const MessageName& name) const;
    /// Use it for a relay, which stands in for a rank of another group. Pass each block to release().
    template <typename Visit>
    void takeArrivals(Visit visit) const {
        for (MessageBlock* block = blockAt(own().arrivals.exchange(0)); block != nullptr;) {
            MessageBlock& taken = *block;
            block = blockAt(taken.next);
            visit(taken);
        }
    }
    /// Use it for a closed mailbox. Repeat it, because a sender may not have seen that yet.
    void dropAll() const;

    /// Returns false if the rank is throttled, waits for a message that has not been sent, or sends no more.
    [[nodiscard]] bool advances(std::int32_t rank) const;
    [[nodiscard]] bool othersAdvance() const;

  private:
    [[nodiscard]] MessageBlock* blockAt(std::uint64_t offset) const {
        return offset != 0 ? reinterpret_cast<MessageBlock*>(m_memory + offset) : nullptr;
    }
    [[nodiscard]] std::uint64_t offsetOf(const MessageBlock& block) const {
        return std::uint64_t(reinterpret_cast<const std::byte*>(&block) - m_memory);
    }
    [[nodiscard]] std::uint64_t& bucketOf(const MessageName& name) const;
    [[nodiscard]] MessageBlock* unlink(const MessageName& name) const;
    void file(MessageBlock& block) const;
    void push(std::atomic<std::uint64_t>& stack, MessageBlock& block) const;
    void releaseList(std::uint64_t first) const;

    std::byte* m_memory = nullptr;
    std::int32_t m_rank = 0;
};

} // namespace stopline::trace

#include "replay/agent/history/message_relay.h"

#include "gdbmi/base/diagnostics/assertion.h"

#include <algorithm>
#include <array>
#include <bit>
#include <climits>
#include <cstring>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utility>

namespace stopline::agent {

using trace::Mailbox;

namespace {

constexpr std::size_t kBatchBytes = std::size_t{1} << 20;
using CountWords = std::array<std::uint64_t, sizeof(GroupCounts) / sizeof(std::uint64_t)>;

// The word of a rank. Its own group gives the flags, and the others add its unconsumed bytes above them.
constexpr std::uint64_t kRankAdvances = 1;
constexpr std::uint64_t kRankIsClosed = 2;
constexpr unsigned kRankFlagBits = 2;

template <typename Header>
void appendHeader(std::vector<std::byte>& batch, const Header& header) {
    const auto bytes = std::as_bytes(std::span(&header, 1));
    batch.insert(batch.end(), bytes.begin(), bytes.end());
}

template <typename Header>
Header takeHeader(std::span<const std::byte>& bytes) {
    STOPLINE_ASSERT(bytes.size() >= sizeof(Header), "no header is divided between two batches");
    Header header;
    std::memcpy(&header, bytes.data(), sizeof header);
    bytes = bytes.subspan(sizeof header);
    return header;
}

} // namespace

MessageRelay::MessageRelay(const SiteMpi& mpi, std::span<std::byte> memory)
    : m_mpi(mpi), m_memory(memory), m_groups{.ranks = viewOf(0).header().ranks, .groups = mpi.size()},
      m_arrival(kBatchBytes), m_arrivalRequest(mpi.receive(m_arrival)),
      m_ownWords(std::size_t(m_groups.ranks) + CountWords().size()), m_sums(m_ownWords.size()),
      m_bytesElsewhere(std::size_t(m_groups.ranks)) {}

bool MessageRelay::carry() {
    bool hasMoved = receiveBatch();
    queueArrivals();
    for (auto& [group, outbox] : m_outboxes) {
        hasMoved = sendBatch(group, outbox) || hasMoved;
    }
    return hasMoved;
}

void MessageRelay::queueArrivals() {
    for (std::int32_t rank = 0; rank < m_groups.ranks; ++rank) {
        const trace::Exchange remote = viewOf(rank);
        if (remote.own().arrivals.load() != 0 && !isOwn(rank)) {
            std::deque<Transfer>& queue = m_outboxes[m_groups.groupOf(rank)].queue;
            const std::ptrdiff_t earlier = std::ssize(queue);
            remote.takeArrivals(
                [&](trace::MessageBlock& block) { queue.push_back({.block = &block, .receiver = rank}); });
            std::reverse(queue.begin() + earlier, queue.end()); // the oldest is needed first
        }
    }
}

bool MessageRelay::sendBatch(std::int32_t group, Outbox& outbox) {
    if (outbox.request && !m_mpi.completes(*outbox.request)) {
        return false;
    }
    outbox.request.reset();
    if (outbox.queue.empty() || isOver()) {
        return false;
    }
    std::vector<std::byte>& batch = outbox.batch;
    batch.resize(sizeof(BatchHeader));
    while (!outbox.queue.empty() && batch.size() + sizeof(MessageHeader) < kBatchBytes) {
        Transfer& transfer = outbox.queue.front();
        trace::MessageBlock& block = *transfer.block;
        if (transfer.doneBytes == 0) {
            appendHeader(batch, MessageHeader{.name = block.name,
                                              .bytes = block.bytes,
                                              .sender = block.owner,
                                              .receiver = transfer.receiver});
        }
        const std::byte* rest = block.data() + transfer.doneBytes;
        const std::size_t part = std::min(block.bytes - transfer.doneBytes, kBatchBytes - batch.size());
        batch.insert(batch.end(), rest, rest + part);
        transfer.doneBytes += part;
        if (transfer.doneBytes == block.bytes) {
            viewOf(transfer.receiver).release(block);
            outbox.queue.pop_front();
        }
    }
    const BatchHeader header{.group = std::uint32_t(m_mpi.rank()), .bytes = std::uint32_t(batch.size())};
    std::memcpy(batch.data(), &header, sizeof header);
    outbox.request = m_mpi.send(batch, group);
    ++m_sentBatches;
    return true;
}

/// With only one receive at a time, the batches of a group come in their order.
bool MessageRelay::receiveBatch() {
    if (!m_mpi.completes(m_arrivalRequest)) {
        return false;
    }
    std::span<const std::byte> bytes = m_arrival;
    const auto header = takeHeader<BatchHeader>(bytes);
    if (!isOver() && !m_lacksMemory) {
        unpack(bytes.first(header.bytes - sizeof header), m_incomplete[std::int32_t(header.group)]);
    }
    ++m_receivedBatches;
    m_arrivalRequest = m_mpi.receive(m_arrival);
    return true;
}

void MessageRelay::unpack(std::span<const std::byte> bytes, Transfer& transfer) {
    while (!bytes.empty()) {
        if (transfer.block == nullptr) {
            const auto message = takeHeader<MessageHeader>(bytes);
            STOPLINE_ASSERT(isOwn(message.receiver) && !isOwn(message.sender),
                            "all groups have one division");
            transfer = {.block = viewOf(message.sender).allocate(message.name, message.bytes),
                        .receiver = message.receiver};
        }
        if (transfer.block == nullptr) {
            m_lacksMemory = true;
            return;
        }
        trace::MessageBlock& block = *transfer.block;
        const std::size_t part = std::min(block.bytes - transfer.doneBytes, bytes.size());
        std::memcpy(block.data() + transfer.doneBytes, bytes.data(), part);
        bytes = bytes.subspan(part);
        transfer.doneBytes += part;
        if (transfer.doneBytes == block.bytes) {
            if (viewOf(block.owner).post(block, transfer.receiver)) {
                ::syscall(SYS_futex, &viewOf(transfer.receiver).own().bell, FUTEX_WAKE, INT_MAX);
            }
            transfer = {};
        }
    }
}

void MessageRelay::beginRound(GroupCounts own) {
    queueArrivals();
    for (const auto& [group, outbox] : m_outboxes) {
        own.advancing += outbox.queue.size();
    }
    own.sentBatches = m_sentBatches;
    own.receivedBatches = m_receivedBatches;
    for (std::int32_t rank = 0; rank < m_groups.ranks; ++rank) {
        const trace::Exchange view = viewOf(rank);
        std::uint64_t& word = m_ownWords[std::size_t(rank)];
        if (!isOwn(rank)) {
            word = view.own().unconsumedBytes.load() << kRankFlagBits;
        } else if (view.own().activity.load() == Mailbox::Activity::Closed) {
            word = kRankIsClosed;
        } else {
            word = view.advances(rank) ? kRankAdvances : 0;
        }
    }
    std::ranges::copy(std::bit_cast<CountWords>(own), m_ownWords.begin() + m_groups.ranks);
    m_roundRequest = m_mpi.sum(m_ownWords, m_sums);
}

std::optional<GroupCounts> MessageRelay::endRound() {
    if (!m_mpi.completes(m_roundRequest)) {
        return std::nullopt;
    }
    CountWords words{};
    std::copy(m_sums.begin() + m_groups.ranks, m_sums.end(), words.begin());
    const auto sums = std::bit_cast<GroupCounts>(words);
    copyRankStates(sums.hasBatchesInFlight());
    return sums;
}

/// A sender is then throttled as it would be if all ranks were in its group.
void MessageRelay::copyRankStates(bool hasBatchesInFlight) {
    for (std::int32_t rank = 0; rank < m_groups.ranks; ++rank) {
        Mailbox& box = viewOf(rank).own();
        const std::uint64_t word = m_sums[std::size_t(rank)];
        if (isOwn(rank)) {
            const std::uint64_t bytes = word >> kRankFlagBits;
            box.unconsumedBytes += bytes - std::exchange(m_bytesElsewhere[std::size_t(rank)], bytes);
        } else if ((word & kRankIsClosed) != 0) {
            box.activity = Mailbox::Activity::Closed;
        } else if ((word & kRankAdvances) != 0 || hasBatchesInFlight) {
            box.activity = Mailbox::Activity::Running;
        } else {
            box.activity = Mailbox::Activity::Receiving;
        }
    }
}

void MessageRelay::finish() {
    const auto await = [this](SiteMpi::Handle request) {
        while (!m_mpi.completes(request)) {
        }
    };
    for (const auto& [group, outbox] : m_outboxes) {
        if (outbox.request) {
            await(*outbox.request);
        }
    }
    await(m_mpi.send({}, m_mpi.rank())); // for the open receive
    await(m_arrivalRequest);
}

} // namespace stopline::agent

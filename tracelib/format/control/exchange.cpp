#include "tracelib/format/control/exchange.h"

#include <algorithm>
#include <bit>
#include <utility>

namespace stopline::trace {

namespace {

/// A small message counts as more, so that the buckets stay short.
std::uint64_t weightOf(const MessageBlock& block) {
    constexpr std::uint64_t kLeastWeight = 1024;
    return std::max(block.bytes, kLeastWeight);
}

} // namespace

void Exchange::initialise(std::uint64_t bytes, std::int32_t ranks) const {
    header().bytes = bytes;
    header().ranks = ranks;
    header().usedBytes = fixedBytes(ranks);
}

void Exchange::push(std::atomic<std::uint64_t>& stack, MessageBlock& block) const {
    block.next = stack.load(std::memory_order_relaxed);
    while (!stack.compare_exchange_weak(block.next, offsetOf(block))) {
    }
}

MessageBlock* Exchange::allocate(const MessageName& name, std::uint64_t bytes) const {
    if (bytes >= header().bytes) {
        return nullptr;
    }
    const auto sizeClass = std::uint32_t(std::bit_width(sizeof(MessageBlock) + bytes - 1));
    Mailbox& box = own();
    if (box.freeBlocks[sizeClass] == 0) {
        for (std::uint64_t next = box.returns.exchange(0); next != 0;) {
            MessageBlock& returned = *blockAt(next);
            next = std::exchange(returned.next, std::exchange(box.freeBlocks[returned.sizeClass], next));
        }
    }
    MessageBlock* block = blockAt(box.freeBlocks[sizeClass]);
    if (block != nullptr) {
        box.freeBlocks[sizeClass] = block->next;
    } else {
        const std::uint64_t size = std::uint64_t{1} << sizeClass;
        const std::uint64_t offset = header().usedBytes.fetch_add(size);
        if (offset + size > header().bytes) {
            return nullptr;
        }
        block = blockAt(offset);
    }
    *block = {
        .next = 0, .name = name, .bytes = bytes, .owner = m_rank, .sizeClass = sizeClass, .isRefusal = false};
    return block;
}

/// The receiver sets its activity before it looks for arrivals, so one of the two sees the other.
bool Exchange::post(MessageBlock& block, std::int32_t receiver) const {
    own().unconsumedBytes.fetch_add(weightOf(block));
    Mailbox& box = mailbox(receiver);
    push(box.arrivals, block);
    box.bell.fetch_add(1);
    return box.activity.load() == Mailbox::Activity::Receiving;
}

std::uint64_t& Exchange::bucketOf(const MessageName& name) const {
    return own().buckets[(name.channel.hash() + name.ordinal) % Mailbox::kBuckets];
}

MessageBlock* Exchange::unlink(const MessageName& name) const {
    for (std::uint64_t* link = &bucketOf(name); *link != 0; link = &blockAt(*link)->next) {
        if (MessageBlock* block = blockAt(*link); block->name == name) {
            *link = block->next;
            return block;
        }
    }
    return nullptr;
}

void Exchange::file(MessageBlock& block) const {
    block.next = std::exchange(bucketOf(block.name), offsetOf(block));
}

void Exchange::collect() const {
    if (own().arrivals.load() == 0) {
        return;
    }
    for (std::uint64_t next = own().arrivals.exchange(0); next != 0;) {
        MessageBlock& block = *blockAt(next);
        next = block.next;
        if (MessageBlock* refusal = unlink(block.name)) { // a name is sent only once
            release(*refusal);
            release(block);
        } else {
            file(block);
        }
    }
}

MessageBlock* Exchange::take(const MessageName& name) const {
    collect();
    return unlink(name);
}

void Exchange::release(MessageBlock& block) const {
    Mailbox& owner = mailbox(block.owner);
    if (!block.isRefusal) {
        owner.unconsumedBytes.fetch_sub(weightOf(block));
    }
    push(owner.returns, block);
}

bool Exchange::refuse(const MessageName& name) const {
    if (MessageBlock* arrived = take(name)) {
        release(*arrived);
        return true;
    }
    MessageBlock* refusal = allocate(name, 0);
    if (refusal != nullptr) {
        refusal->isRefusal = true;
        file(*refusal);
    }
    return refusal != nullptr;
}

void Exchange::releaseList(std::uint64_t first) const {
    while (MessageBlock* block = blockAt(first)) {
        first = block->next;
        release(*block);
    }
}

void Exchange::dropAll() const {
    releaseList(own().arrivals.exchange(0));
    for (std::uint64_t& bucket : own().buckets) {
        if (bucket != 0) {
            releaseList(std::exchange(bucket, 0));
        }
    }
}

bool Exchange::advances(std::int32_t rank) const {
    const Mailbox& box = mailbox(rank);
    const Mailbox::Activity activity = box.activity.load();
    return activity <= Mailbox::Activity::Running ||
           (activity == Mailbox::Activity::Receiving && box.arrivals.load() != 0);
}

bool Exchange::othersAdvance() const {
    for (std::int32_t rank = 0; rank < header().ranks; ++rank) {
        if (rank != m_rank && advances(rank)) {
            return true;
        }
    }
    return false;
}

} // namespace stopline::trace

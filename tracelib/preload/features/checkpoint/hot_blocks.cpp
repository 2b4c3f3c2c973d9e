#include "tracelib/preload/features/checkpoint/hot_blocks.h"

#include "tracelib/preload/base/kernel.h"

#include <algorithm>
#include <utility>

namespace stopline::preload {

namespace {

bool isMostlyOwn(PageOwnership::Count count) {
    return count.present == PageBlock::pages() && count.own >= PageBlock::pages() / 4 * 3;
}

/// False if the checkpoint serves somebody else, has ended or does not answer.
bool requestBatch(trace::CheckpointSlot& checkpoint, std::int32_t pid, std::size_t first) {
    constexpr TimeNs kRound = 20'000'000;
    constexpr TimeNs kPatience = 1'000'000'000;
    const auto isAlive = [&] {
        return checkpoint.state.load() == trace::CheckpointSlot::State::Ready && checkpoint.pid.load() == pid;
    };
    const auto request = static_cast<std::uint32_t>(trace::CheckpointSlot::kCopiesBlocks + first);
    if (std::uint32_t none = 0; !isAlive() || !checkpoint.request.compare_exchange_strong(none, request)) {
        return false;
    }
    futexWake(checkpoint.request);
    const TimeNs deadline = kernelTime() + kPatience;
    while (checkpoint.request.load() == request && isAlive() && kernelTime() < deadline) {
        futexWait(checkpoint.request, request, kRound);
    }
    return checkpoint.request.load() != request && isAlive();
}

} // namespace

void HotBlocks::choose(std::uint64_t privateBytes) {
    m_count = 0;
    m_blocks.list(privateBytes);
    if (!m_blocks.all().empty()) {
        findHot();
    }
    leaveWitnesses();
}

/// A group whose witness has not been rewritten is left to the fork. The next choice is then exact.
void HotBlocks::findHot() {
    const PageOwnership pages;
    std::span<const PageBlock> rest = m_blocks.all();
    const auto passUpTo = [&](std::uint32_t end, bool mayBeHot) {
        for (; !rest.empty() && rest.front().number < end; rest = rest.subspan(1)) {
            const PageOwnership::Count count = mayBeHot ? pages.of(rest.front()) : PageOwnership::Count();
            if (isMostlyOwn(count)) {
                m_hot[m_count++] = {rest.front(), count.own == PageBlock::pages()};
            }
        }
    };
    for (const Group& group : std::span(m_groups, m_groupCount)) {
        passUpTo(group.end, isMostlyOwn(pages.of(group.witness)));
    }
    passUpTo(UINT32_MAX, true);
}

void HotBlocks::leaveWitnesses() {
    constexpr std::size_t kStride = 31; // a prime above kPerWitness, so each block gets its turn
    const std::size_t found = std::exchange(m_count, 0);
    m_groupCount = 0;
    ++m_round;
    for (std::size_t first = 0; first < found && found >= PageBlocks::kFewest; first += kPerWitness) {
        const std::size_t end = std::min(first + kPerWitness, found);
        const std::size_t witness = first + m_round * kStride % (end - first);
        m_groups[m_groupCount++] = {m_hot[end - 1].block.number + 1, m_hot[witness].block};
        for (std::size_t i = first; i < end; ++i) {
            if (i != witness) {
                m_hot[m_count++] = m_hot[i];
            }
        }
    }
}

std::span<const HotBlocks::Hot> HotBlocks::batchAt(std::size_t first) const {
    return {m_hot + std::min(first, m_count), m_hot + std::min(first + kPerBatch, m_count)};
}

std::int64_t HotBlocks::handOver(trace::CheckpointSlot& checkpoint) const {
    const std::int32_t pid = checkpoint.pid.load();
    std::int64_t pages = 0;
    for (std::size_t first = 0; first < m_count && requestBatch(checkpoint, pid, first); first += kPerBatch) {
        for (const Hot& hot : batchAt(first)) {
            if (hot.isWhole) { // otherwise the rank would get new pages, perhaps on the wrong NUMA node
                hot.block.makeWritable();
            }
            pages += PageBlock::pages();
        }
    }
    return pages;
}

void HotBlocks::copyBatch(std::size_t first) {
    for (const Hot& hot : batchAt(first)) {
        m_blocks.copy(hot.block);
    }
}

} // namespace stopline::preload

#include "viewer/model/state_index.h"

#include "replay/model/summaries/call_reader.h"

#include <numeric>

namespace stopline::viewer {

namespace {

constexpr std::size_t kFanOut = 4;
constexpr float kWholeShare = 65535;

} // namespace

StateIndex::Block StateIndex::blockOf(std::int64_t end, const std::array<double, kStates>& lengths) {
    const double scale = kWholeShare / std::max(1.0, std::accumulate(lengths.begin(), lengths.end(), 0.0));
    Block block{end, {}};
    for (std::size_t state = 0; state < kStates; ++state) {
        block.shares[state] = std::uint16_t(lengths[state] * scale);
    }
    return block;
}

std::uint64_t StateIndex::extend(EventIndex last) {
    constexpr std::uint64_t kEventsPerTurn = 4096;
    if (indexedUpTo() >= last) {
        return 0;
    }
    const std::size_t whole = m_gaps >> m_shift;
    keepBlocks(whole);
    std::vector<Block>& blocks = m_levels.front();
    if (blocks.empty()) {
        blocks.reserve(((last.value() - m_first) >> m_shift) + 1);
    }
    const std::uint64_t start = indexedUpTo().value();
    const std::uint64_t gaps = std::min(last.value() - start, std::max(kEventsPerTurn, blockEvents()));
    const auto points = m_reader->readStates(m_rank, EventIndex{start}, gaps + 1, m_axis);
    m_origin = blocks.empty() ? points.front().at : m_origin;
    for (std::uint64_t from = 0; from < gaps; from += blockEvents()) {
        const std::uint64_t to = std::min(gaps, from + blockEvents());
        std::array<double, kStates> lengths{};
        for (std::uint64_t i = from; i < to; ++i) {
            lengths[std::size_t(points[i].state)] +=
                double(std::max<std::int64_t>(0, points[i + 1].at - points[i].at));
            if (points[i].state == CallStyle::Error &&
                (m_failures.empty() || m_failures.back().value() <= start + from)) {
                m_failures.emplace_back(start + i + 1);
            }
        }
        blocks.push_back(blockOf(points[to].at, lengths));
    }
    m_gaps += gaps;
    rebuildAbove(whole);
    return gaps;
}

void StateIndex::rebuildAbove(std::size_t firstChanged) {
    std::size_t level = 0;
    for (; m_levels[level].size() > 1; ++level) {
        m_levels.resize(std::max(m_levels.size(), level + 2));
        const std::vector<Block>& below = m_levels[level];
        std::vector<Block>& above = m_levels[level + 1];
        firstChanged = std::min(firstChanged / kFanOut, above.size());
        above.resize(firstChanged);
        for (std::size_t from = firstChanged * kFanOut; from < below.size(); from += kFanOut) {
            const std::size_t to = std::min(below.size(), from + kFanOut);
            std::array<double, kStates> lengths{};
            for (std::size_t i = from; i < to; ++i) {
                const double length = std::max(0.0, double(below[i].end - beginOf(level, i)));
                for (std::size_t state = 0; state < kStates; ++state) {
                    lengths[state] += length * below[i].shares[state];
                }
            }
            above.push_back(blockOf(below[to - 1].end, lengths));
        }
    }
    m_levels.resize(level + 1);
}

void StateIndex::coarsen(std::uint64_t events) {
    for (; blockEvents() < events; m_shift += 2) {
        if (m_levels.size() > 1) {
            m_levels.erase(m_levels.begin());
        }
    }
}

void StateIndex::keepBlocks(std::size_t count) {
    if (count < m_levels.front().size()) {
        m_levels.front().resize(count);
        m_gaps = count << m_shift;
        m_failures.erase(std::ranges::upper_bound(m_failures, indexedUpTo()), m_failures.end());
        rebuildAbove(count);
    }
}

void StateIndex::dropAfter(EventIndex event) {
    if (event < indexedUpTo()) {
        keepBlocks((std::max(event.value(), m_first) - m_first) >> m_shift);
    }
}

/// A stop or an origin that becomes known late moves all events after it.
void StateIndex::dropMoved() {
    const auto inPlace = [this](std::size_t block) {
        return m_reader->position(m_rank, firstEventOf(block + 1), m_axis) == m_levels.front()[block].end;
    };
    const std::size_t count = m_levels.front().size();
    if (count > 0 && m_reader->position(m_rank, firstEventOf(0), m_axis) != m_origin) {
        keepBlocks(0);
    } else if (count > 0 && !inPlace(count - 1)) {
        keepBlocks(replay::bisect(std::size_t{0}, count - 1, inPlace));
    }
}

std::pair<EventIndex, EventIndex> StateIndex::bracket(std::int64_t unit, EventIndex last) const {
    const std::vector<Block>& blocks = m_levels.front();
    const auto block = std::size_t(std::ranges::lower_bound(blocks, unit, {}, &Block::end) - blocks.begin());
    return {firstEventOf(block),
            block < blocks.size() ? firstEventOf(block + 1) : EventIndex{last.value() + 1}};
}

bool StateIndex::sample(ShareSampler& sampler, SampleDetail detail) const {
    if (m_gaps == 0) {
        return true;
    }
    const bool exact = sampleBlocks(sampler, detail, m_levels.size() - 1, 0);
    sampler.enter(m_levels.back().back().end, {});
    return exact;
}

bool StateIndex::sampleBlocks(ShareSampler& sampler, SampleDetail detail, std::size_t level,
                              std::size_t first) const {
    constexpr SampleDetail kFull;
    const double column = sampler.unitsPerColumn();
    const std::size_t end = std::min(m_levels[level].size(), first + kFanOut);
    bool exact = true;
    for (std::size_t i = first; i < end; ++i) {
        const Block& block = m_levels[level][i];
        const std::int64_t begin = beginOf(level, i);
        if (block.end < sampler.begin() || begin > sampler.end()) {
            continue;
        }
        const auto width = double(block.end - begin);
        if (level > 0 && width > detail.splitWider * column) {
            exact = sampleBlocks(sampler, detail, level - 1, i * kFanOut) && exact;
        } else if (level == 0 && width > detail.decodeWider * column) {
            const EventIndex from = firstEventOf(i);
            sampler.enter(
                m_reader->readStates(m_rank, from, firstEventOf(i + 1).value() - from.value() + 1, m_axis));
        } else {
            ShareSampler::Mix mix;
            for (std::size_t state = 0; state < kStates; ++state) {
                mix[state] = float(block.shares[state]) * (1 / kWholeShare);
            }
            sampler.enter(begin, mix);
            exact = exact && width <= (level > 0 ? kFull.splitWider : kFull.decodeWider) * column;
        }
    }
    return exact;
}

std::size_t StateIndex::bytes() const {
    std::size_t sum = m_failures.capacity() * sizeof(EventIndex);
    for (const std::vector<Block>& level : m_levels) {
        sum += level.capacity() * sizeof(Block);
    }
    return sum;
}

} // namespace stopline::viewer

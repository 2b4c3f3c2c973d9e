#include "replay/model/timeline/storage/channel_table.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

namespace {

constexpr std::size_t kRecentChannels = 8192;

std::uint64_t hashOfChannel(const ChannelKey& key) {
    const std::uint64_t high = (std::uint64_t{key.comm} << 32U) | static_cast<std::uint32_t>(key.tag);
    const std::uint64_t low = (std::uint64_t{static_cast<std::uint32_t>(key.source)} << 32U) |
                              static_cast<std::uint32_t>(key.destination);
    std::uint64_t x = high * 0x9e3779b97f4a7c15ULL ^ low;
    x ^= x >> 32U;
    x *= 0xd6e8feb86659fd93ULL;
    return x ^ x >> 32U;
}

std::uint32_t checkBitsOf(std::uint64_t hash, std::uint32_t mask) {
    return static_cast<std::uint32_t>(hash >> 32U) & ~mask;
}

IdView::Few fewOf(const IdList& list) {
    IdView::Few few{};
    std::ranges::transform(list, few.begin(), [](std::uint32_t id) { return id + 1; });
    return few;
}

} // namespace

ChannelKey ChannelTable::keyOf(std::uint32_t id) const {
    return m_places[id] != kPacked ? ChannelKey(m_open[m_places[id]]) : m_rows[id].key;
}

Channel ChannelTable::unpacked(std::size_t id) const {
    const Row row = m_rows[id];
    return {row.key,   IdView(row.sends), IdView(row.recvs), IdView(row.probes),
            row.shift, row.unknown != 0,  row.seen,          row.longestReceive};
}

OpenChannel& ChannelTable::place(std::uint32_t id, const ChannelKey& key) {
    if (m_freePlaces.empty()) {
        m_freePlaces.push_back(static_cast<std::uint32_t>(m_open.size()));
        m_open.emplace_back();
    }
    m_places[id] = m_freePlaces.back();
    m_freePlaces.pop_back();
    m_recent.push_back(id);
    OpenChannel& channel = m_open[m_places[id]];
    static_cast<ChannelKey&>(channel) = key;
    return channel;
}

OpenChannel& ChannelTable::reopen(std::uint32_t id) {
    const Channel packed = unpacked(id);
    OpenChannel& channel = place(id, packed);
    for (const auto& [from, to] :
         {std::pair(&packed.sends, &channel.sends), std::pair(&packed.recvs, &channel.recvs),
          std::pair(&packed.probes, &channel.probes)}) {
        for (const std::uint32_t one : *from) {
            to->append(one);
        }
    }
    channel.shift = packed.shift;
    channel.unknown = packed.unknown;
    channel.seen = packed.seen;
    channel.longestReceive = packed.longestReceive;
    return channel;
}

void ChannelTable::packIfSmall(std::uint32_t id) {
    OpenChannel& channel = m_open[m_places[id]];
    if (std::max({channel.sends.size(), channel.recvs.size(), channel.probes.size()}) >
            IdView::Few().size() ||
        !std::in_range<std::int32_t>(channel.shift) ||
        !std::in_range<std::uint32_t>(channel.longestReceive)) {
        return;
    }
    m_rows.growTo(id + std::size_t{1}, {});
    m_rows[id] = {channel,
                  fewOf(channel.sends),
                  fewOf(channel.recvs),
                  fewOf(channel.probes),
                  static_cast<std::int32_t>(channel.shift),
                  channel.unknown ? 1U : 0U,
                  channel.seen,
                  static_cast<std::uint32_t>(channel.longestReceive)};
    m_rows.compact();
    channel = {};
    m_freePlaces.push_back(std::exchange(m_places[id], kPacked));
}

void ChannelTable::compact() {
    for (; m_recent.size() > kRecentChannels; m_recent.pop_front()) {
        packIfSmall(m_recent.front());
    }
}

void ChannelTable::growIndex() {
    const std::size_t cells = std::max<std::size_t>(64, m_index.size() * 2);
    m_index = {};
    m_index.resize(cells);
    const auto mask = static_cast<std::uint32_t>(cells - 1);
    for (std::uint32_t id = 0; id < size(); ++id) {
        const std::uint64_t hash = hashOfChannel(keyOf(id));
        std::size_t at = hash & mask;
        while (m_index[at] != 0) {
            at = (at + 1) & mask;
        }
        m_index[at] = checkBitsOf(hash, mask) | (id + 1);
    }
}

std::uint32_t ChannelTable::idOf(const ChannelKey& key) {
    if (size() * 4 >= m_index.size() * 3) {
        growIndex();
    }
    const auto mask = static_cast<std::uint32_t>(m_index.size() - 1);
    const std::uint64_t hash = hashOfChannel(key);
    std::size_t at = hash & mask;
    for (; m_index[at] != 0; at = (at + 1) & mask) {
        const std::uint32_t id = (m_index[at] & mask) - 1;
        if ((m_index[at] & ~mask) == checkBitsOf(hash, mask) && keyOf(id) == key) {
            return id;
        }
    }
    const auto id = static_cast<std::uint32_t>(size());
    m_index[at] = checkBitsOf(hash, mask) | (id + 1);
    m_places.push_back(kPacked);
    std::ignore = place(id, key);
    return id;
}

std::size_t ChannelTable::bytes() const {
    std::size_t sum =
        m_places.bytes() + m_rows.bytes() + std::span(m_open).size_bytes() + std::span(m_index).size_bytes();
    for (const OpenChannel& channel : m_open) {
        sum += channel.sends.bytes() + channel.recvs.bytes() + channel.probes.bytes();
    }
    return sum;
}

} // namespace stopline::replay

#include "replay/seeker/questions/data_races/access_history.h"

#include <bit>

namespace stopline::races {

[[gnu::always_inline]] inline AccessHistory::List* AccessHistory::cellAt(Address address) {
    const Address number = address / kPageBytes;
    auto& [known, cells] = m_recentPages[number & (m_recentPages.size() - 1)];
    if (known != number || cells == nullptr) [[unlikely]] {
        known = number;
        cells = m_pages[number].data();
    }
    return cells + address % kPageBytes / kCellBytes;
}

[[gnu::always_inline]] inline AccessHistory::List AccessHistory::changed(Visit& visit, List from,
                                                                         Address cell, std::uint8_t bytes) {
    const std::uint32_t key = visit.access.site << 5 | (visit.isShared ? 16U : 0U) | bytes;
    Change& change = m_changes[(key * 0x9e37'79b1U + from * 0x85eb'ca6bU) >> 16 & (m_changes.size() - 1)];
    if (change.time != visit.strand.now || change.key != key || change.from != from) {

        change = {visit.strand.now, key, from, extended(visit, from, cell, bytes)};
    }
    return change.to;
}

/// Neighbouring cells mostly have the same list, so they are compared and changed together.
template <std::size_t Count>
inline void AccessHistory::addCells(Visit& visit, List* cells, Address address) {
    constexpr std::uint8_t kWholeCell = (1U << kCellBytes) - 1;
    const List first = cells[0];
    if constexpr (Count > 1) {
        List differences = 0;
        for (std::size_t i = 0; i < Count; ++i) {
            differences |= cells[i] ^ first;
        }
        if (differences != 0) [[unlikely]] {
            addCells<Count / 2>(visit, cells, address);
            return addCells<Count / 2>(visit, cells + Count / 2, address + Count / 2 * kCellBytes);
        }
    }
    if (first != visit.from) [[unlikely]] {
        visit.from = first;
        visit.to = changed(visit, first, address, kWholeCell);
    }
    std::fill_n(cells, Count, visit.to);
}

void AccessHistory::addPiece(Visit& visit, Address begin, Address end) {
    constexpr std::size_t kTogether = 16;
    while (begin < end) {
        List* cell = cellAt(begin);
        if (const Address offset = begin % kCellBytes; offset != 0 || end - begin < kCellBytes) {
            const Address bytes = std::min(kCellBytes - offset, end - begin);
            *cell = changed(visit, *cell, begin - offset, std::uint8_t(((1U << bytes) - 1) << offset));
            begin += bytes;
            continue;
        }
        const Address stop = std::min(end - end % kCellBytes, (begin / kPageBytes + 1) * kPageBytes);
        for (; stop - begin >= kTogether * kCellBytes; begin += kTogether * kCellBytes, cell += kTogether) {
            addCells<kTogether>(visit, cell, begin);
        }
        for (; stop - begin >= 2 * kCellBytes; begin += 2 * kCellBytes, cell += 2) {
            addCells<2>(visit, cell, begin);
        }
        if (begin < stop) {
            addCells<1>(visit, cell, begin);
            begin = stop;
        }
    }
}

/// Returns false unless each piece is so many cells, and is aligned to its size.
template <std::size_t Count>
inline bool AccessHistory::addAligned(Visit& visit, const Pieces& pieces) {
    if (pieces.bytes != Count * kCellBytes || (pieces.first | pieces.stride) % (Count * kCellBytes) != 0) {
        return false;
    }
    Address at = pieces.first;
    for (std::uint64_t left = pieces.count; left != 0;) {
        const Address page = at / kPageBytes * kPageBytes;
        List* const cells = cellAt(page);
        for (; left != 0 && at - page < kPageBytes; --left, at += pieces.stride) {
            addCells<Count>(visit, cells + (at - page) / kCellBytes, at);
        }
    }
    return true;
}

void AccessHistory::add(const Strand& strand, const Access& access, const Pieces& pieces, bool isShared) {
    if (m_nodes.size() > m_mostNodes) {
        collectGarbage();
    }
    Visit visit{strand, access, isShared};
    if (pieces.count > 1 && pieces.stride <= pieces.bytes) {
        return addPiece(visit, pieces.first, pieces.end());
    }
    if (addAligned<2>(visit, pieces) || addAligned<1>(visit, pieces) || addAligned<4>(visit, pieces)) {
        return;
    }
    for (Address at = pieces.first, left = pieces.count; left != 0; --left, at += pieces.stride) {
        addPiece(visit, at, at + pieces.bytes);
    }
}

AccessHistory::List AccessHistory::extended(const Visit& visit, List from, Address cell, std::uint8_t bytes) {
    constexpr int kMostOfThread = 2; // unordered accesses of its earlier tasks that the new one resembles
    const Strand& strand = visit.strand;
    Access access = visit.access;
    access.chain = strand.chain;
    access.time = strand.now;
    access.bytes = bytes;
    m_kept.clear();
    List tail = from; // the part of the list that stays as it is
    std::size_t copied = 0;
    int ofThread = 0;
    for (List at = from; at != 0; at = m_nodes[at].next) {
        const Access& old = m_nodes[at].access;
        const bool isOtherShare = visit.isShared && old.chain == strand.chain &&
                                  old.time >= strand.lastAcquire && old.time < strand.share;
        const bool isOrdered =
            old.time <= m_horizon || (old.time <= strand.clock.at(old.chain) && !isOtherShare);
        const bool isOwn = old.thread == access.thread;
        const unsigned common = old.bytes & access.bytes;
        if (!isOrdered && common != 0 && (old.writes || access.writes) &&
            !(old.isAtomic && access.isAtomic) && !(isOwn && strand.isBound)) {
            m_report(old, access, cell + Address(std::countr_zero(common)));
        }
        const bool isCovered =
            common == old.bytes && (access.writes || !old.writes) && (old.isAtomic || !access.isAtomic);
        if (old.time <= m_horizon || (isCovered && (isOrdered || (isOwn && ++ofThread > kMostOfThread)))) {
            tail = m_nodes[at].next;
            copied = m_kept.size();
        } else {
            m_kept.push_back(old);
        }
    }
    while (copied != 0) {
        m_nodes.push_back({m_kept[--copied], tail});
        tail = List(m_nodes.size() - 1);
    }
    // Equal lists should have equal numbers, or each sweep over an array would make new ones.
    const std::uint32_t key = 1U << 31 | access.site << 5 | access.bytes;
    Change& made =
        m_changes[(key * 0x9e37'79b1U + tail * 0xc2b2'ae35U + 0x5555'0000U) >> 16 & (m_changes.size() - 1)];
    if (made.time != access.time || made.key != key || made.from != tail) {
        made = {access.time, key, tail, List(m_nodes.size())};
        m_nodes.push_back({access, tail});
    }
    return made.to;
}

void AccessHistory::clear(Address begin, Address end) {
    for (auto page = m_pages.lower_bound(begin / kPageBytes);
         begin < end && page != m_pages.end() && page->first * kPageBytes < end;) {
        const Address start = page->first * kPageBytes;
        const Address from = std::max(begin, start) - start;
        const Address to = std::min(end - start, kPageBytes);
        if (to - from == kPageBytes) {
            m_recentPages[page->first & (m_recentPages.size() - 1)] = {};
            page = m_pages.erase(page);
        } else {
            std::fill(page->second.data() + from / kCellBytes,
                      page->second.data() + (to + kCellBytes - 1) / kCellBytes, 0);
            ++page;
        }
    }
}

void AccessHistory::collectGarbage() {
    std::vector<List> moved(m_nodes.size()); // at first 1 for the nodes in use
    for (const auto& page : m_pages) {
        for (const List list : page.second) {
            moved[list] = 1;
        }
    }
    for (std::size_t at = m_nodes.size() - 1; at > 0; --at) {
        moved[at] = m_nodes[at].access.time > m_horizon ? moved[at] : 0;
        moved[m_nodes[at].next] |= moved[at];
    }
    moved[0] = 0;
    List used = 1;
    for (std::size_t at = 1; at < m_nodes.size(); ++at) {
        if (moved[at] != 0) {
            m_nodes[used] = {m_nodes[at].access, moved[m_nodes[at].next]};
            moved[at] = used++;
        }
    }
    m_nodes.resize(used);
    for (auto& page : m_pages) {
        for (List& list : page.second) {
            list = moved[list];
        }
    }
    std::ranges::fill(m_changes, Change());
    m_mostNodes =
        2 * m_nodes.size() + std::max(kLeastNodes, m_pages.size() * sizeof(Page) / 2 / sizeof(Node));
}

} // namespace stopline::races

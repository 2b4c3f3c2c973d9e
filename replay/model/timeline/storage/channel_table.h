#pragma once

#include "replay/model/timeline/storage/id_list.h"

#include <array>
#include <deque>
#include <vector>

namespace stopline::replay {

struct ChannelKey {
    std::uint32_t comm = 0;
    std::int32_t source = 0;
    std::int32_t destination = 0;
    std::int32_t tag = 0;
    friend bool operator==(const ChannelKey&, const ChannelKey&) = default;
};

/// One (communicator, source, destination, tag). The k-th send belongs to the k-th receive in posting order;
/// those that are missing before the start of a rank's history count.
template <typename List>
struct BasicChannel : ChannelKey {
    List sends;  ///< These ids are in the order of sending, and therefore ascend.
    List recvs;  ///< These ids are in the order of posting, and therefore ascend.
    List probes; ///< These ids ascend, and are therefore sorted by position.
    /// This is the number of missing receives minus the number of missing sends.
    std::int64_t shift = 0;
    bool unknown = false; ///< If true, the number of missing calls is not known, so nothing can be paired.
    /// The messages of this many first receives may have been seen by probes before the start of the history.
    std::uint32_t seen = 0;
    std::uint64_t longestReceive = 0; ///< This is the largest number of events from a post to its completion.

    static constexpr std::int64_t kMissing = -1;
    /// These convert an index in `recvs` to that of its partner in `sends`, and the other way round. The
    /// result is negative for a missing partner, and beyond the end for one that has not come yet.
    [[nodiscard]] std::int64_t sendAt(std::size_t receive) const {
        return unknown ? kMissing : static_cast<std::int64_t>(receive) + shift;
    }
    [[nodiscard]] std::int64_t receiveAt(std::size_t send) const {
        return unknown ? kMissing : static_cast<std::int64_t>(send) - shift;
    }
    [[nodiscard]] bool hasSend(std::int64_t at) const {
        return at >= 0 && at < static_cast<std::int64_t>(sends.size());
    }
    [[nodiscard]] bool hasReceive(std::int64_t at) const {
        return at >= 0 && at < static_cast<std::int64_t>(recvs.size());
    }
};

/// Refers to an IdList, or holds the few ids of a packed channel. In the first case, the list must outlive
/// the view.
class IdView {
  public:
    using Iterator = IndexIterator<IdView, std::uint32_t>;
    /// It holds the ids plus 1, followed by zeros.
    using Few = std::array<std::uint32_t, 4>;

    IdView() = default;
    explicit IdView(const IdList& list) : m_list(&list) {}
    explicit IdView(const Few& few) : m_few(few) {}

    [[nodiscard]] std::size_t size() const {
        return m_list != nullptr ? m_list->size() : m_few.size() - std::size_t(std::ranges::count(m_few, 0U));
    }
    [[nodiscard]] bool empty() const { return size() == 0; }
    [[nodiscard]] std::uint32_t operator[](std::size_t index) const {
        return m_list != nullptr ? (*m_list)[index] : m_few[index] - 1;
    }
    [[nodiscard]] Iterator begin() const { return {*this, 0}; }
    [[nodiscard]] Iterator end() const { return {*this, size()}; }

  private:
    const IdList* m_list = nullptr;
    Few m_few{};
};

using Channel = BasicChannel<IdView>;
using OpenChannel = BasicChannel<IdList>;

/// The channels of a timeline, numbered in the order of adding. A program with ever new tags has a channel
/// for each message. A channel that has had only a few messages is therefore packed into a row when it has
/// been idle for a while. TimelineData owns the table.
class ChannelTable {
  public:
    [[nodiscard]] std::size_t size() const { return m_places.size(); }
    /// The result is valid until the table is next changed.
    [[nodiscard, gnu::always_inline]] Channel operator[](std::size_t id) const {
        if (m_places[id] == kPacked) {
            return unpacked(id);
        }
        const OpenChannel& open = m_open[m_places[id]];
        return {open,       IdView(open.sends), IdView(open.recvs), IdView(open.probes),
                open.shift, open.unknown,       open.seen,          open.longestReceive};
    }
    /// The reference lasts until another channel is opened or added, or until compact().
    [[nodiscard, gnu::always_inline]] OpenChannel& open(std::uint32_t id) {
        return m_places[id] != kPacked ? m_open[m_places[id]] : reopen(id);
    }
    /// Adds the channel if it is new. Its number is then the former size().
    [[nodiscard]] std::uint32_t idOf(const ChannelKey& key);
    void compact();
    [[nodiscard]] std::size_t bytes() const;

  private:
    static constexpr std::uint32_t kPacked = 0xffffffffU;
    struct Row {
        ChannelKey key;
        IdView::Few sends{};
        IdView::Few recvs{};
        IdView::Few probes{};
        std::int32_t shift = 0;
        std::uint32_t unknown = 0;
        std::uint32_t seen = 0;
        std::uint32_t longestReceive = 0;
    };
    [[nodiscard]] ChannelKey keyOf(std::uint32_t id) const;
    [[nodiscard]] Channel unpacked(std::size_t id) const;
    [[nodiscard]] OpenChannel& reopen(std::uint32_t id);
    [[nodiscard]] OpenChannel& place(std::uint32_t id, const ChannelKey& key);
    void packIfSmall(std::uint32_t id);
    void growIndex();

    GrowingArray<std::uint32_t> m_places; ///< For each id, this is the index in m_open, or kPacked.
    std::vector<OpenChannel> m_open;
    std::vector<std::uint32_t> m_freePlaces;
    std::deque<std::uint32_t> m_recent; ///< These are the ids, in the order of opening.
    PackedArray<Row> m_rows{16};        ///< They are indexed by id, up to the last that was packed.
    /// This hash table uses open addressing. The low bits of a cell are the id plus 1, and the others are
    /// those of the key's hash, which saves most looks at packed rows.
    std::vector<std::uint32_t> m_index;
};

} // namespace stopline::replay

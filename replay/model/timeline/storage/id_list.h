#pragma once

#include "replay/model/timeline/index_iterator.h"
#include "replay/model/timeline/storage/packed_array.h"
#include "replay/model/timeline/storage/timeline_array.h"

#include <memory>
#include <utility>

namespace stopline::replay {

/// The sends, receives or probes of a channel. A program may have millions of channels with one message each,
/// or a few with millions, so a list starts plain and is compressed once it is long. An open channel of the
/// ChannelTable owns it.
class IdList {
  public:
    using Iterator = IndexIterator<IdList, std::uint32_t>;

    [[nodiscard]] std::size_t size() const { return m_long ? m_long->size() : m_short.size(); }
    [[nodiscard]] bool empty() const { return size() == 0; }
    [[nodiscard, gnu::always_inline]] std::uint32_t operator[](std::size_t index) const {
        return m_long ? std::as_const(*m_long)[index] : m_short[index];
    }
    [[nodiscard]] Iterator begin() const { return {*this, 0}; }
    [[nodiscard]] Iterator end() const { return {*this, size()}; }
    /// Returns the position of the first id that is not below `id`. It is fastest near the end.
    [[nodiscard]] std::size_t lowerBound(std::uint32_t id) const;
    [[nodiscard]] std::size_t bytes() const { return m_long ? m_long->bytes() : m_short.bytes(); }

    void append(std::uint32_t id) {
        if (m_long) {
            m_long->growTo(m_long->size() + 1, id);
        } else {
            m_short.push_back(id);
            packIfLong();
        }
    }
    void insert(std::size_t at, std::uint32_t id);
    void erase(std::size_t at);

  private:
    void packIfLong();

    SmallList m_short;
    std::unique_ptr<PackedArray<std::uint32_t>> m_long;
};

} // namespace stopline::replay

#pragma once

#include <compare>
#include <cstddef>
#include <iterator>

namespace stopline::replay {

/// Iterates over a list whose operator[] returns values. The list must outlive the iterator.
template <typename List, typename Value>
class IndexIterator {
  public:
    using iterator_category = std::random_access_iterator_tag;
    using value_type = Value;
    using difference_type = std::ptrdiff_t;
    using pointer = void;
    using reference = Value;

    IndexIterator() = default;
    IndexIterator(const List& list, std::size_t index)
        : m_list(&list), m_index(static_cast<difference_type>(index)) {}

    Value operator*() const { return (*m_list)[static_cast<std::size_t>(m_index)]; }
    Value operator[](difference_type offset) const { return *(*this + offset); }
    IndexIterator& operator+=(difference_type offset) {
        m_index += offset;
        return *this;
    }
    IndexIterator& operator-=(difference_type offset) { return *this += -offset; }
    IndexIterator& operator++() { return *this += 1; }
    IndexIterator& operator--() { return *this -= 1; }
    IndexIterator operator++(int) { return ++*this - 1; }
    IndexIterator operator--(int) { return --*this + 1; }
    friend IndexIterator operator+(IndexIterator at, difference_type offset) { return at += offset; }
    friend IndexIterator operator+(difference_type offset, IndexIterator at) { return at += offset; }
    friend IndexIterator operator-(IndexIterator at, difference_type offset) { return at -= offset; }
    friend difference_type operator-(IndexIterator a, IndexIterator b) { return a.m_index - b.m_index; }
    friend auto operator<=>(const IndexIterator&, const IndexIterator&) = default;

  private:
    const List* m_list = nullptr;
    difference_type m_index = 0;
};

} // namespace stopline::replay

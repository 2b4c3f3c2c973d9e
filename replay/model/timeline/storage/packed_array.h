// An array that keeps all but its recently written pages compressed.
#pragma once

#include "replay/model/timeline/index_iterator.h"
#include "replay/model/timeline/storage/page_cache.h"
#include "replay/model/timeline/storage/page_codec.h"

#include <algorithm>
#include <cstring>
#include <span>
#include <type_traits>

namespace stopline::replay {

/// The part of PackedArray that does not depend on the type of a row. A page is either open (plain and
/// writable) or packed.
class PackedPages {
  public:
    static constexpr std::size_t kPageRows = 1024;

    [[nodiscard]] std::size_t size() const { return m_size; }
    [[nodiscard]] bool empty() const { return m_size == 0; }
    /// Drops the rows from `count` on. Their pages are kept for reuse.
    void truncate(std::size_t count) { m_size = std::min(m_size, count); }
    /// Packs the pages that have been open longest, if too many are open. Invalidates references.
    void compact() {
        if (m_open.size() > m_openLimit + m_extraOpen) {
            packOldest(m_open.size() - m_openLimit - m_extraOpen);
        }
    }
    /// Packs all pages. Invalidates references.
    void packAll();
    [[nodiscard]] std::size_t bytes() const;

  protected:
    PackedPages(std::size_t width, std::size_t openLimit) : m_width(width), m_openLimit(openLimit) {}

    [[nodiscard, gnu::always_inline]] const void* readable(std::size_t number) const {
        if (number == m_tailNumber) {
            return m_tail;
        }
        const Page& page = m_pages[number];
        const void* rows = page.key == 0 ? page.rows.get() : PageCache::find(page.key);
        return rows != nullptr ? rows : decode(page);
    }
    [[nodiscard, gnu::always_inline]] void* writable(std::size_t number) {
        if (number == m_tailNumber) {
            return m_tail;
        }
        void* rows = m_pages[number].rows.get();
        return rows != nullptr ? rows : open(number);
    }
    /// Adds an uninitialized row, and returns its page.
    [[nodiscard, gnu::always_inline]] void* addRow() {
        if (m_size / kPageRows != m_tailNumber) {
            openTail();
        }
        ++m_size;
        return m_tail;
    }

  private:
    static constexpr std::size_t kNoPage = ~std::size_t{0};
    struct Page {
        PageMemory rows;        ///< Only an open page has rows.
        PageCache::Key key = 0; ///< Only a packed page has a key.
        std::vector<std::uint8_t> encoded;
        std::size_t openings = 0;
    };
    [[nodiscard]] std::size_t pageBytes() const { return kPageRows * m_width * sizeof(PageWord); }
    [[nodiscard]] std::size_t rowsIn(std::size_t number) const;
    [[nodiscard, gnu::noinline]] const void* decode(const Page& page) const;
    [[nodiscard, gnu::noinline]] void* open(std::size_t number);
    [[gnu::noinline]] void openTail();
    void packOldest(std::size_t count);

    std::vector<Page> m_pages;
    std::size_t m_size = 0;
    std::size_t m_tailNumber = kNoPage; ///< This is the open page that was last appended to.
    void* m_tail = nullptr;
    std::size_t m_width;             ///< This counts the words in a row.
    std::vector<std::size_t> m_open; ///< These are the page numbers, in the order of opening.
    std::size_t m_openLimit;
    std::size_t m_extraOpen = 0; ///< It grows while writes keep returning to packed pages.
    std::size_t m_encodedBytes = 0;
    PageEncoder m_encoder;
};

/// An array of trivially copyable rows, which owns its pages. Const access returns copies and is safe from
/// several threads at once. Non-const access opens the row's page, and the reference stays valid until the
/// owner calls compact(), packAll() or growTo().
template <typename T>
class PackedArray : public PackedPages {
  public:
    PackedArray() : PackedArray(2) {}
    /// compact() leaves `openPages` pages open.
    // NOLINTNEXTLINE(bugprone-sizeof-expression): a row may be a single word
    explicit PackedArray(std::size_t openPages) : PackedPages(sizeof(T) / sizeof(PageWord), openPages) {
        static_assert(sizeof(T) % sizeof(PageWord) == 0 && std::is_trivially_copyable_v<T>);
    }

    [[nodiscard, gnu::always_inline]] T operator[](std::size_t index) const {
        return static_cast<const T*>(readable(index / kPageRows))[index % kPageRows];
    }
    [[nodiscard, gnu::always_inline]] T& operator[](std::size_t index) {
        return static_cast<T*>(writable(index / kPageRows))[index % kPageRows];
    }
    [[nodiscard]] IndexIterator<PackedArray, T> begin() const { return {*this, 0}; }
    [[nodiscard]] IndexIterator<PackedArray, T> end() const { return {*this, size()}; }
    /// Returns the rows from `index` to the end of its page. The result is valid until this thread next uses
    /// any PackedArray.
    [[nodiscard]] std::span<const T> run(std::size_t index) const {
        return {static_cast<const T*>(readable(index / kPageRows)) + index % kPageRows,
                std::min(kPageRows - index % kPageRows, size() - index)};
    }
    [[gnu::always_inline]] void push_back(const T& value) { *newRow() = value; }
    /// Appends a row that the caller fills in field by field. Unlike push_back(), it clears any padding,
    /// which would otherwise compress badly.
    [[gnu::always_inline]] T& emplace_back() {
        static constexpr T kFresh{};
        return *static_cast<T*>(std::memcpy(newRow(), &kFresh, sizeof(T)));
    }
    void pop_back() { truncate(size() - 1); }
    /// Appends copies of `value` up to `count` rows, and compacts on the way.
    [[gnu::always_inline]] void growTo(std::size_t count, T value) {
        while (size() < count) {
            if (size() % kPageRows == 0) {
                compact();
            }
            push_back(value);
        }
    }

  private:
    [[gnu::always_inline]] T* newRow() {
        const std::size_t row = size() % kPageRows;
        return static_cast<T*>(addRow()) + row;
    }
};

} // namespace stopline::replay

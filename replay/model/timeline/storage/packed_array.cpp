#include "replay/model/timeline/storage/packed_array.h"

namespace stopline::replay {

namespace {

/// A page that is opened more often than this shows that too few pages stay open.
constexpr std::size_t kMostOpenings = 6;
/// A page with so few rows is packed as it is, and read in place. Decoded, it would fill a whole page of the
/// cache.
constexpr std::size_t kMostPlainRows = 64;
constexpr PageCache::Key kPlainKey = ~PageCache::Key{0};

} // namespace

void PackedPages::openTail() {
    if (m_size == m_pages.size() * kPageRows) {
        m_pages.emplace_back();
    }
    m_tail = writable(m_size / kPageRows);
    m_tailNumber = m_size / kPageRows;
}

std::size_t PackedPages::rowsIn(std::size_t number) const {
    return std::min(kPageRows, m_size - std::min(m_size, number * kPageRows));
}

const void* PackedPages::decode(const Page& page) const {
    if (page.key == kPlainKey) {
        return page.encoded.data();
    }
    void* rows = PageCache::insert(page.key, pageBytes());
    decodePage(page.encoded, m_width, static_cast<PageWord*>(rows));
    return rows;
}

void* PackedPages::open(std::size_t number) {
    Page& page = m_pages[number];
    page.rows.reset(::operator new(pageBytes()));
    if (page.key != 0) {
        if (page.key == kPlainKey) {
            std::ranges::copy(page.encoded, static_cast<std::uint8_t*>(page.rows.get()));
        } else {
            decodePage(page.encoded, m_width, static_cast<PageWord*>(page.rows.get()));
        }
        m_encodedBytes -= page.encoded.size();
        page.encoded = std::vector<std::uint8_t>();
        page.key = 0;
    }
    if (++page.openings > kMostOpenings) {
        page.openings = kMostOpenings / 2;
        ++m_extraOpen;
    }
    m_open.push_back(number);
    return page.rows.get();
}

void PackedPages::packOldest(std::size_t count) {
    for (const std::size_t number : std::span(m_open).first(count)) {
        Page& page = m_pages[number];
        if (rowsIn(number) <= kMostPlainRows) {
            const auto* bytes = static_cast<const std::uint8_t*>(page.rows.get());
            page.encoded.assign(bytes, bytes + rowsIn(number) * m_width * sizeof(PageWord));
            page.key = kPlainKey;
        } else {
            page.encoded =
                m_encoder.encode(static_cast<const PageWord*>(page.rows.get()), rowsIn(number), m_width);
            page.key = PageCache::newKey();
        }
        page.rows.reset();
        if (number == m_tailNumber) {
            m_tailNumber = kNoPage;
        }
        m_encodedBytes += page.encoded.size();
    }
    m_open.erase(m_open.begin(), m_open.begin() + static_cast<std::ptrdiff_t>(count));
}

void PackedPages::packAll() {
    packOldest(m_open.size());
    m_extraOpen = 0;
}

std::size_t PackedPages::bytes() const {
    std::size_t sum = m_encodedBytes + m_pages.size() * sizeof(Page);
    for (const std::size_t number : m_open) {
        sum += rowsIn(number) * m_width * sizeof(PageWord);
    }
    return sum;
}

} // namespace stopline::replay

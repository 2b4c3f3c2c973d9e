#include "replay/model/timeline/storage/id_list.h"

#include "gdbmi/base/diagnostics/assertion.h"

namespace stopline::replay {

std::size_t IdList::lowerBound(std::uint32_t id) const {
    std::ptrdiff_t back = 1;
    const std::ptrdiff_t count = end() - begin();
    while (back < count && *(end() - back) >= id) {
        back *= 2;
    }
    return static_cast<std::size_t>(std::lower_bound(end() - std::min(back, count), end(), id) - begin());
}

void IdList::insert(std::size_t at, std::uint32_t id) {
    STOPLINE_ASSERT(at <= size(), "an id is inserted within the list or at its end");
    if (!m_long) {
        m_short.insert(at, id);
        packIfLong();
        return;
    }
    for (; at < m_long->size(); ++at) {
        std::swap(id, (*m_long)[at]);
    }
    append(id);
}

void IdList::erase(std::size_t at) {
    if (!m_long) {
        m_short.erase(at);
        return;
    }
    for (; at + 1 < m_long->size(); ++at) {
        (*m_long)[at] = (*m_long)[at + 1];
    }
    m_long->pop_back();
}

void IdList::packIfLong() {
    if (m_short.size() < 2 * PackedPages::kPageRows) {
        return;
    }
    m_long = std::make_unique<PackedArray<std::uint32_t>>(1);
    for (const std::uint32_t id : std::exchange(m_short, {})) {
        m_long->push_back(id);
    }
}

} // namespace stopline::replay

#include "tracelib/preload/logs/data/window_table.h"

#include "tracelib/preload/base/pages.h"

#include <algorithm>

namespace stopline::preload {

using trace::WindowRegion;
using trace::WindowRegions;

WindowRegion* WindowTable::add(const WindowRegion& region) {
    if (m_table == nullptr) {
        m_table = fromWord<WindowRegions*>(mapPagesNear(WindowRegions::kAddress, sizeof *m_table));
        if (m_table == nullptr) {
            return nullptr;
        }
        m_table->magic = WindowRegions::kMagic;
    }
    const auto all = slots();
    const auto slot =
        static_cast<std::uint64_t>(std::ranges::find(all, 0U, &WindowRegion::window) - all.begin());
    if (slot == WindowRegions::kSlots) {
        return nullptr;
    }
    m_table->used = std::max(m_table->used, slot + 1);
    return &(m_table->slots[slot] = region);
}

void WindowTable::remove(WindowRegion& region) {
    region = {};
    while (m_table->used > 0 && slots().back().window == 0) {
        --m_table->used;
    }
}

const WindowRegion* WindowTable::firstIn(std::uint64_t mapping) const {
    const auto all = slots();
    const auto found = std::ranges::find(all, mapping, &WindowRegion::mapping);
    return mapping != 0 && found != all.end() ? &*found : nullptr;
}

} // namespace stopline::preload

#include "replay/seeker/questions/data_races/skipped_stacks.h"

#include <algorithm>

namespace stopline::races {

void SkippedStacks::setTop(const Thread& thread, Address top) {
    std::erase_if(m_zones, [&](Zone one) { return one.begin < top && one.end > thread.stackBegin; });
    m_zones.insert(std::ranges::upper_bound(m_zones, top, {}, &Zone::end), {thread.stackBegin, top});
    m_lowest = m_zones.front().begin;
}

/// The runtime's frames lie above the thread's first task. They were never logged.
void SkippedStacks::compare(const Thread& thread, Address begin, Address end) {
    const auto zone = std::ranges::upper_bound(m_zones, begin, {}, &Zone::end);
    if (zone == m_zones.end() || zone->begin >= end) {
        return;
    }
    const auto first = std::ranges::find_if(thread.activations,
                                            [](const Activation& one) { return one.task->team != nullptr; });
    m_areShared = m_areShared || zone->begin != thread.stackBegin ||
                  (first != thread.activations.end() && end > thread.activations.back().stackTop &&
                   begin < first->stackTop);
}

} // namespace stopline::races

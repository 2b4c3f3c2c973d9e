#include "replay/seeker/questions/lines/entry_finder.h"

namespace stopline::seek {

EntryFinder::EntryFinder(const std::set<Address>& entries, std::uint64_t earlier) : m_left(earlier) {
    for (const Address entry : entries) {
        addTap(entry);
    }
}

void EntryFinder::onPass(const scan::Pass& pass) {
    m_sawWorker = m_sawWorker || pass.thread != 0;
    if (hasEnough()) {
        return;
    }
    if (pass.segment != m_next.segment) {
        m_next = {.segment = pass.segment};
    }
    if (m_left == 0) {
        m_found = m_next;
        return;
    }
    --m_left;
    ++m_next.earlier;
}

} // namespace stopline::seek

#include "tracelib/preload/features/checkpoint/assignments.h"

__attribute__((used)) volatile int stopline_assigned = 0;

namespace stopline::preload {

void Assignments::add(trace::AssignmentTable& table, trace::AssignmentTable::Entry place) {
    stopline_assigned = 0;
    if (m_count < trace::AssignmentTable::kEntries) {
        table.entries[m_count] = place;
    }
    table.count.store(++m_count, std::memory_order_release);
    m_due = true;
}

} // namespace stopline::preload

// The user's assignments to the program's variables. No replay can repeat one, so the live process takes a
// checkpoint at its next call, and replays from earlier checkpoints end there.
#pragma once

#include "tracelib/format/control/fidelity.h"

/// gdb sets it after an assignment.
extern "C" __attribute__((visibility("hidden"))) volatile int stopline_assigned;

namespace stopline::preload {

/// Counts the assignments that this process contains. ReplayLayer owns it, and a fork inherits the count.
class Assignments {
  public:
    /// Enters a new assignment of the live process into the table. Returns true while its checkpoint is due.
    bool publish(trace::AssignmentTable& table, trace::AssignmentTable::Entry place) {
        if (stopline_assigned != 0) [[unlikely]] {
            add(table, place);
        }
        return m_due;
    }
    void checkpointTaken() { m_due = false; }
    /// Returns the number of assignments that this process contains.
    [[nodiscard]] std::uint32_t count() const { return m_count; }
    /// Returns the first assignment that this process lacks, or null.
    [[nodiscard]] const trace::AssignmentTable::Entry* next(const trace::AssignmentTable& table) const {
        return m_count < table.count.load(std::memory_order_acquire)
                   ? &table.entries[std::min(m_count, trace::AssignmentTable::kEntries - 1)]
                   : nullptr;
    }

  private:
    void add(trace::AssignmentTable& table, trace::AssignmentTable::Entry place);

    std::uint32_t m_count = 0;
    bool m_due = false;
};

} // namespace stopline::preload

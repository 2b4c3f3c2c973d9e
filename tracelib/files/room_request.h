// Stopline's files give way when a write of the job finds its disk full or its quota exceeded.
#pragma once

#include "tracelib/files/disk_flag.h"
#include "tracelib/files/store.h"

namespace stopline::files {

[[nodiscard]] inline bool isLackOfRoom(int error) {
    return error == ENOSPC || error == EDQUOT;
}

/// Asks for Stopline's space on one file system, for as long as it exists. The caller repeats its operation
/// after each step. The journal's copies go first, then the logs and histories, and last the journal itself.
/// It lives on the stack of the failed operation.
class RoomRequest {
  public:
    /// `journal` is the store of a first run, or null. A re-execution still needs its journal.
    RoomRequest(dev_t device, const Store* journal);

    /// Takes the next step. Returns false if Stopline has nothing more to give.
    bool awaitRoom();

  private:
    enum class Step : std::uint8_t { DiscardCopies, AwaitLogs, Exhausted };

    /// Returns false if there are no logs, or if they have had the time to go.
    bool awaitLogs();
    void discardJournal() const;

    dev_t m_device;
    const Store* m_journal; ///< Null if the journal lies on another file system.
    DiskFlag m_flag;
    Step m_step = Step::DiscardCopies;
    std::optional<std::int64_t> m_deadlineNs;
};

} // namespace stopline::files

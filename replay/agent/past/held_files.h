// A checkpoint keeps the large mappings of its rank. If the program has since deleted such a file, its disk
// space stays taken until the checkpoint ends. A rank's BudgetKeeper owns this watch over the file system of
// the working directory.
#pragma once

#include "tracelib/files/disk_flag.h"

namespace stopline::agent {

class HeldFiles {
  public:
    HeldFiles();

    /// True while an operation of the job waits for room there. Call it at least once a second.
    [[nodiscard]] bool jobNeedsRoom();
    /// Whether this copy of the rank maps a deleted file of that file system which the live rank has let go.
    [[nodiscard]] bool areHeldBy(pid_t copy, pid_t live) const;

  private:
    dev_t m_device;
    files::DiskFlag m_holdsSpace;
    files::DiskFlag m_needsRoom;
};

} // namespace stopline::agent

// In a replay, a thread can lag behind the rank's calls, and still need records from before a checkpoint.
// The log of an image begins at its checkpoint, so the image carries those records in its memory.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

#include <span>

namespace stopline::preload {

/// The process has one instance, `unreadLog`. Only a checkpoint uses it, whose threads are captured.
class UnreadLog {
  public:
    /// Call it before the process becomes an image. It does nothing unless the process has replayed.
    void keep();
    /// Call it in the restored process. It puts the records back into the agent's file.
    void restore(const trace::DataControl& control) const;

  private:
    bool m_isKept = false;
    std::uint64_t m_position = 0; ///< The bytes begin at this position of the call stream.
    std::span<std::byte> m_bytes;
};
extern UnreadLog unreadLog;

} // namespace stopline::preload

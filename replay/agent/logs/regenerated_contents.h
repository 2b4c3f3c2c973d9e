#pragma once

#include "replay/agent/logs/data_log_files.h"

#include <set>

namespace stopline::agent {

/// The messages of a domino log that have been dropped, and that replays of their senders have made again.
/// DominoService owns it.
class RegeneratedContents {
  public:
    RegeneratedContents(trace::DataControl& control, DataLogFiles& files)
        : m_control(control), m_files(files) {}

    void add(std::uint64_t position, std::string_view bytes);
    void drop(ContentRange range);
    /// Unset bytes such as padding differ between replays, so the hash need not show that a message is back.
    void releaseIfAwaited(trace::ReplayControl& replay) const;

  private:
    void wakeReplays() const;

    trace::DataControl& m_control;
    DataLogFiles& m_files;
    std::set<std::uint64_t> m_positions;
};

} // namespace stopline::agent

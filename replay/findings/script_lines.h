#pragma once

#include "replay/findings/finding.h"

namespace stopline::replay {

/// The Python lines of a rank's calls. Only a run with checks has them.
class ScriptLines {
  public:
    explicit ScriptLines(const QByteArray& values);
    /// Of the call with this begin event. The line is 0 if there is none.
    [[nodiscard]] FindingSource of(std::uint16_t thread, EventIndex begin) const;

  private:
    struct Change {
        EventIndex after;
        int file;
        int line;
    };
    QStringList m_files;
    std::map<std::uint16_t, std::vector<Change>> m_changes; ///< by thread
    EventIndex m_end = kNoThreshold;
};

} // namespace stopline::replay

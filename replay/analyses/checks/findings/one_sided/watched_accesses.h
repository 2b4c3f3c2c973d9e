// The results of `check --deep`. They are added to the ranks' value logs, so that a recording keeps them.
#pragma once

#include "replay/analyses/checks/findings/evidence/check_results.h"

namespace stopline::replay {

/// Appends Touch and Note records to a value log.
class WatchResults {
  public:
    explicit WatchResults(QByteArray values);

    /// `event` is the last one before the access.
    void add(EventIndex event, const trace::AccessRecord& record, const QString& text = {});
    /// Says what was not watched.
    void addNote(EventIndex event, const QString& text);
    [[nodiscard]] const QByteArray& values() const { return m_values; }
    [[nodiscard]] bool changed() const { return m_changed; }

  private:
    QByteArray m_values;
    std::int64_t m_lastLength = 0; ///< The last length. An item holds the difference from it.
    bool m_changed = false;
};

void findWatchedAccesses(const Evidence& evidence, const CheckResults& results, FindingList& findings);

} // namespace stopline::replay

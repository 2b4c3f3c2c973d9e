#pragma once

#include "replay/protocol/scan_range.h"
#include "replay/seeker/mechanisms/scan/code_counts.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "replay/seeker/questions/lines/python_counts.h"

namespace stopline::seek {

/// What replays have found out about themselves. A result that is kept must bring it back.
struct ReplayNotes {
    Doubts doubts = {};
    trust::Report trust = {};
    std::set<Address> operators = {};

    [[nodiscard]] static ReplayNotes of(const Inquiry& inquiry) {
        return {inquiry.doubts, inquiry.trust, inquiry.operators};
    }
    void addTo(Inquiry& inquiry) const;
};

struct IntervalCounts {
    Window window;
    scan::CodeCounts code = {};
    PythonCounts python = {};
    ReplayNotes notes = {};
};

struct RangeCounts {
    std::vector<std::shared_ptr<const IntervalCounts>> intervals;
    scan::CodeCounts code;
    PythonCounts python;
};

/// Counts all of the program's own code in one scan, and keeps the intervals for later questions.
/// LineQuestions owns it.
class CountStore {
  public:
    RangeCounts count(Inquiry& inquiry, const HistorySearch& search, const ScanRange& range,
                      const Mark& stop);
    /// This overload adds no doubt about the start of the history.
    RangeCounts count(Inquiry& inquiry, const HistorySearch& search, const ScanRange& range, Window rest);

  private:
    /// A kept interval serves also after its checkpoint has been dropped, or others have been added.
    [[nodiscard]] std::shared_ptr<const IntervalCounts> keptFrom(const Position& from,
                                                                 const Mark& latest) const;

    std::map<Address, Address> m_code;
    std::vector<Mark> m_assignments;
    std::list<std::shared_ptr<const IntervalCounts>> m_kept;
};

} // namespace stopline::seek

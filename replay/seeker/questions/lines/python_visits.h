#pragma once

#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/questions/lines/visit_replay.h"

#include <mutex>

namespace stopline::seek {

/// Does the work of VisitReplay for a Python line of the main thread. The probe's interpreter evaluates the
/// expression. The workers of one search share it.
class PythonVisits {
  public:
    /// Throws SearchError for a request that Python does not support.
    PythonVisits(const PythonSearch& search, const VisitRequest& request);

    /// Several threads may call it, each with its own `replays`.
    void run(Replays& replays, const Window& window, const VisitReplay::Visitor& visitor);
    /// Adds the file and function of a visit, if there was one.
    void describe(VisitSummary& summary) const;

  private:
    const PythonSearch& m_search;
    trace::PythonRule m_rule{};
    std::once_flag m_visited;
    Spot m_place;
};

} // namespace stopline::seek

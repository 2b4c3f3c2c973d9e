#pragma once

#include "replay/causes/explanation/explanation.h"
#include "replay/session/api/explain_request.h"
#include "replay/session/api/interface.h"

namespace stopline::replay {

/// Leads from the symptom of the run on show to its cause, by a series of searches. ControlApi::cancel() ends
/// it, and SessionEvents::explanationChanged() announces its start, its facts and its end.
class ExplainApi : public Interface {
  public:
    /// Pauses a job that still runs.
    virtual Status start(const ExplainRequest& request) = 0;
    [[nodiscard]] virtual bool explaining() const = 0;
    /// While the searches run: the answer with its facts. Null until those are gathered.
    [[nodiscard]] virtual const explain::Explanation* facts() const = 0;
    /// Null until a search of this job has ended. A cancelled one keeps its results so far.
    [[nodiscard]] virtual const explain::Explanation* explanation() const = 0;
    /// Begins a search, as those of SearchApi do, that leads to one of Explanation::steps().
    virtual Status goTo(qsizetype step) = 0;
    /// Whether the job may run again, contained, to test the input lines that differ from the good run's.
    virtual void allowSecondJobs(bool allowed) = 0;
    [[nodiscard]] virtual bool allowsSecondJobs() const = 0;
};

} // namespace stopline::replay

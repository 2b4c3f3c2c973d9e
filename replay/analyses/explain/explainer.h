#pragma once

#ifndef Q_MOC_RUN // moc cannot parse <concepts>
#include "gdbmi/base/tasks/task_group.h"
#include "replay/analyses/explain/answer/explanation.h"
#include "replay/analyses/explain/explain_request.h"
#endif

#include <QTimer>

namespace stopline::replay {

struct Implementations;
class Inquest;

/// Leads from the symptom of the run on show towards its cause, by a series of the session's questions.
/// ControlApi::cancel() ends it.
class Explainer final : public QObject {
    Q_OBJECT
  public:
    /// A Session owns one, which front ends get from Uses::explainer().
    explicit Explainer(const Implementations& session);
    ~Explainer() override;

    /// Pauses a job that still runs.
    Status start(const ExplainRequest& request);
    [[nodiscard]] bool explaining() const { return m_inquest != nullptr; }
    /// Returns the answer with its facts so far, while the searches run. It is null until the first facts are
    /// gathered.
    [[nodiscard]] const explain::Explanation* facts() const;
    /// Returns null until a search of this job has ended. A cancelled one keeps its results so far.
    [[nodiscard]] const explain::Explanation* explanation() const { return m_result ? &*m_result : nullptr; }
    /// Begins a search, as those of SearchApi do, that leads to one of Explanation::steps().
    Status goTo(qsizetype step);
    /// Sets whether the job may run again, contained, to test the input lines that differ from the good
    /// run's.
    void allowSecondJobs(bool allowed) { m_allowsSecondJobs = allowed; }

  signals:
    /// It is emitted at the start of a search, at each new fact, and at the end.
    void changed();

  private:
    void interrupt(const QString& why);
    /// Waits for the end of the last operation.
    void finish();

    const Implementations& m_session;
    std::optional<explain::Explanation> m_result;
    std::unique_ptr<Inquest> m_inquest;
    bool m_allowsSecondJobs = true;
    QTimer m_budget;
    TaskGroup m_tasks;
};

} // namespace stopline::replay

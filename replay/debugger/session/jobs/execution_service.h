#pragma once

#include "replay/debugger/session/api/execution_api.h"
#include "replay/debugger/session/jobs/execution_outcome.h"
#include "replay/debugger/session/record/record_system.h"

namespace stopline::replay {

/// Implements ExecutionApi by forwarding to the parts that keep and compare executions. JobSystem owns it.
class ExecutionService final : public ExecutionApi {
  public:
    ExecutionService(RecordSystem& record, const ExecutionOutcome& outcome)
        : m_executions(record.executions), m_departures(record.departures), m_outcome(outcome) {}

    QVector<ExecutionSummary> executions() const override { return m_executions.list(m_outcome.text()); }
    QVector<ExecutionDifference> differences(int number) const override {
        return m_executions.differences(number);
    }
    ReplayComparison comparison() const override { return m_departures.comparison(); }
    std::optional<Departure> departure() const override { return m_departures.departure(); }

  private:
    const ExecutionStore& m_executions;
    const DepartureMonitor& m_departures;
    const ExecutionOutcome& m_outcome;
};

} // namespace stopline::replay

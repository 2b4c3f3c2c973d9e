#pragma once

#include "replay/session/api/explain_api.h"
#include "replay/session/explain/explain_access.h"
#include "replay/session/search/search_system.h"

namespace stopline::replay {

class Inquest;

/// Runs the rules within their time budget, and keeps the explanation.
class Explainer final : public QObject, public ExplainApi {
  public:
    Explainer(Core& core, const ExplainAccess& access, GoodChain::SessionFactory sessions);
    ~Explainer() override;

    Status start(const ExplainRequest& request) override;
    [[nodiscard]] bool explaining() const override { return m_inquest != nullptr; }
    [[nodiscard]] const explain::Explanation* explanation() const override {
        return m_result ? &*m_result : nullptr;
    }
    [[nodiscard]] const explain::Explanation* facts() const override;
    Status goTo(qsizetype step) override;
    void allowSecondJobs(bool allowed) override { m_allowsSecondJobs = allowed; }
    [[nodiscard]] bool allowsSecondJobs() const override { return m_allowsSecondJobs; }
    /// Before the session ends.
    void abandon() { m_tasks.cancel(); }

  private:
    void interrupt(const QString& why);
    /// Waits for the end of the last operation.
    void finish();

    Core& m_core;
    ExplainAccess m_access;
    GoodChain::SessionFactory m_sessions;
    std::optional<explain::Explanation> m_result;
    std::unique_ptr<Inquest> m_inquest;
    bool m_allowsSecondJobs = true;
    QTimer m_budget;
    TaskGroup m_tasks;
};

} // namespace stopline::replay

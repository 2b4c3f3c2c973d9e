#pragma once

#include "app/mcp/tool.h"
#include "app/remote/answer_pager.h"
#include "app/remote/run_client.h"

#include <QDeadlineTimer>
#include <QPointer>

namespace stopline::app {

/// Carries out a plan, and puts its result into words. The MCP server creates it, and its Qt parent owns it.
class ToolCall : public QObject {
  public:
    /// This callback is called once, from the event loop.
    using Done = std::function<void(const QString& text, bool failed)>;

    ToolCall(ToolPlan plan, QObject* parent, Done done);
    /// Cancels the verbs that this call has requested. An earlier request that it only awaits goes on.
    void cancel();

  private:
    void startRun();
    void sendRequest();
    void take(const RunEvent& event);
    [[nodiscard]] QString resultText(const RunEvent& last) const;

    ToolPlan m_plan;
    Done m_done;
    QDeadlineTimer m_deadline{std::chrono::seconds(40)}; ///< Some clients give up after 60 s.
    AnswerPager m_pager;
    QPointer<RunClient> m_client;
    int m_number = 0;
    QString m_text;
    QStringList m_notes;
    QString m_progress;
    bool m_cancelled = false;
};

} // namespace stopline::app

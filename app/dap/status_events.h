#pragma once

#include "app/batch/notice_printer.h"
#include "app/batch/output_lines.h"
#include "app/dap/adapter.h"

namespace stopline::app::dap {

/// Sends what happens besides stops: output, notices, and Stopline's own events for the focus and the
/// findings. The server owns it.
class StatusEvents : public QObject {
  public:
    explicit StatusEvents(Adapter& adapter);

  private:
    void sendOutput(int stream, const QString& lines);
    void sendStatus();
    void announceDifference(RankId rank);
    void sendFindings();

    Adapter& m_adapter;
    NoticePrinter m_notices;
    OutputLines m_output;
    QTimer m_due;
    QJsonObject m_status;
    QJsonArray m_findings;
    std::map<RankId, QString> m_differences; ///< The differences as they were last announced.
    bool m_skipping = false;
};

} // namespace stopline::app::dap

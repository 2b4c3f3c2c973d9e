#pragma once

#include "replay/debugger/session/inspect/visit_values.h"

#include <QLabel>
#include <QProgressDialog>

#include <atomic>
#include <thread>

namespace stopline::app {

/// Writes a CSV file on a thread, with progress and a Cancel button. It deletes itself at the end.
class CsvExport : public QProgressDialog {
  public:
    CsvExport(const replay::CsvWriter& write, const QString& path,
              const std::function<void(const Status&)>& done, QWidget* parent);

  private:
    std::atomic<int> m_percent = 0;
    std::jthread m_writer;
};

/// Asks for the file, exports to it, and shows the outcome in `status`, which must be a child of `parent`.
void exportCsvByDialog(const replay::CsvWriter& write, QLabel* status, QWidget* parent);

} // namespace stopline::app

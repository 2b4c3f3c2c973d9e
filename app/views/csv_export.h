#pragma once

#include "replay/inspect/array_data.h"

#include <QProgressDialog>

#include <atomic>
#include <thread>

namespace stopline::app {

/// Writes arrays to a file on a thread, with progress and a Cancel button. It deletes itself at the end.
class CsvExport : public QProgressDialog {
  public:
    CsvExport(const replay::Arrays& arrays, const QString& path,
              const std::function<void(const Status&)>& done, QWidget* parent);

  private:
    std::atomic<int> m_percent = 0;
    std::jthread m_writer;
};

} // namespace stopline::app

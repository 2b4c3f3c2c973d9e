#include "app/views/csv_export.h"

#include "replay/timeline/background.h"

#include <QTimer>

namespace stopline::app {

using namespace replay;

CsvExport::CsvExport(const Arrays& arrays, const QString& path,
                     const std::function<void(const Status&)>& done, QWidget* parent)
    : QProgressDialog(tr("Exporting the array…"), tr("Cancel"), 0, 100, parent) {
    setMinimumDuration(300);
    auto* timer = new QTimer(this);
    connect(timer, &QTimer::timeout, this, [this] { setValue(m_percent); });
    timer->start(100);
    connect(this, &QProgressDialog::canceled, this, [this] { m_writer.request_stop(); });
    m_writer = inBackground<std::jthread>([this, arrays, path, done](const std::stop_token& stop) {
        const Status status = writeCsv(arrays, path, [&](int percent) {
            m_percent = percent;
            return !stop.stop_requested();
        });
        QMetaObject::invokeMethod(
            this,
            [this, status, done] {
                done(status);
                deleteLater();
            },
            Qt::QueuedConnection);
    });
}

} // namespace stopline::app

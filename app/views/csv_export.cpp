#include "app/views/csv_export.h"

#include "replay/model/timeline/background.h"

#include <QFileDialog>
#include <QTimer>

namespace stopline::app {

using namespace replay;

CsvExport::CsvExport(const CsvWriter& write, const QString& path,
                     const std::function<void(const Status&)>& done, QWidget* parent)
    : QProgressDialog(tr("Exporting…"), tr("Cancel"), 0, 100, parent) {
    setMinimumDuration(300);
    auto* timer = new QTimer(this);
    connect(timer, &QTimer::timeout, this, [this] { setValue(m_percent); });
    timer->start(100);
    connect(this, &QProgressDialog::canceled, this, [this] { m_writer.request_stop(); });
    m_writer = inBackground<std::jthread>([this, write, path, done](const std::stop_token& stop) {
        const Status status = write(path, [&](int percent) {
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

void exportCsvByDialog(const CsvWriter& write, QLabel* status, QWidget* parent) {
    auto* dialog = new QFileDialog(parent, QObject::tr("Export CSV"), {}, QObject::tr("CSV files (*.csv)"));
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setAcceptMode(QFileDialog::AcceptSave);
    dialog->setDefaultSuffix(QStringLiteral("csv"));
    QObject::connect(
        dialog, &QFileDialog::fileSelected, parent, [write, status, parent](const QString& path) {
            const auto done = [status, path](const Status& written) {
                status->setText(written ? QObject::tr("Exported to %1").arg(path) : written.error().text);
            };
            new CsvExport(write, path, done, parent);
        });
    dialog->open();
}

} // namespace stopline::app

// The window's part in showing recordings.
#include "app/window/main_window.h"

#include "app/panels/status/message_bar.h"
#include "app/source/source_view.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/discard_guard.h"
#include "app/window/external_dialog.h"

#include <QDir>
#include <QFileDialog>
#include <QFileInfo>

namespace stopline::app {

using namespace replay;

void MainWindow::chooseRecording() {
    auto* dialog = new QFileDialog(this, tr("Open recording"));
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setFileMode(QFileDialog::ExistingFile);
    dialog->setNameFilters({tr("Recordings (*.stopline *.stopline.part)"), tr("All files (*)")});
    connect(dialog, &QFileDialog::fileSelected, this, [this](const QString& file) {
        m_actions->commands()->guard()->confirm(QStringLiteral("open"), [this, file] {
            m_bar->clear();
            m_session.job().openRecording(file);
        });
    }, Qt::QueuedConnection); // the file dialog closes first
    dialog->open();
}

void MainWindow::chooseExternal(bool cores) {
    auto* dialog = new ExternalDialog(cores ? ExternalDialog::Kind::Cores : ExternalDialog::Kind::Attach, this);
    connect(dialog, &ExternalDialog::found, this, [this](const ExternalRanks& ranks) {
        m_actions->commands()->guard()->confirm(QStringLiteral("attach"), [this, ranks] {
            m_bar->clear();
            m_session.job().openExternal(ranks);
        });
    });
    dialog->open();
}

/// Sources are looked for where the recording says, and beside it: it may come from another machine.
void MainWindow::onRecordingOpened() {
    const QString file = m_session.recording().openedRecording();
    if (!file.isEmpty()) {
        m_source->setSearchDirectories({QFileInfo(file).absolutePath(), QDir::currentPath()});
        m_source->setProgram({});
    }
    splitForRecording();
    updateStrip();
    updateTitle();
}

} // namespace stopline::app

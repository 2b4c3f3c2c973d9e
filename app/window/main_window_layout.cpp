// Sizes, places and colours of the window, and what is remembered of them.
#include "app/window/main_window.h"

#include "app/panels/output_dock.h"
#include "app/source/source_view.h"
#include "app/widgets/actions.h"
#include "app/widgets/theme.h"
#include "app/window/inspection_panels.h"

#include <QActionGroup>
#include <QSettings>
#include <QSplitter>
#include <QTimer>

namespace stopline::app {

void MainWindow::cycleSplitter() {
    const QList<int> sizes = m_splitter->sizes();
    const int total = qMax(1, sizes.value(0) + sizes.value(1));
    const int source = sizes.value(0) * 100 / total;
    const int next = source >= 99 ? 0 : source >= 50 ? 35 : source >= 20 ? 100 : 65;
    m_splitter->setSizes({total * next / 100, total - total * next / 100});
    QTimer::singleShot(0, m_source, &SourceView::showCursorLine); // when it has its new size
}

/// A recording is read in the diagram. The source opens with the first selected call, and gets its room back when a job stops.
void MainWindow::splitForRecording() {
    const bool reading = !m_session.recording().openedRecording().isEmpty() && !m_session.ranks().jobExists();
    if (reading && m_debugSplit.isEmpty()) {
        m_debugSplit = m_splitter->saveState();
        m_splitter->setSizes({0, 1});
        m_actions->analysisBar->setChecked(true);
    } else if (!reading && !m_debugSplit.isEmpty()) {
        m_splitter->restoreState(std::exchange(m_debugSplit, {}));
    }
}

void MainWindow::setColourStyle(ColourStyle style, bool remember) {
    applyStyle(style);
    tickStyle();
    if (remember) {
        QSettings().setValue(QString::fromLatin1(kStyleKey),
                             style == ColourStyle::Dark    ? QStringLiteral("dark")
                             : style == ColourStyle::Light ? QStringLiteral("light")
                                                           : QStringLiteral("system"));
    }
}

/// The mark in the menu is at what is in effect, however it was chosen.
void MainWindow::tickStyle() {
    for (QAction* action : m_styles->actions()) {
        action->setChecked(action->data().toInt() == static_cast<int>(appliedStyle()));
    }
}

void MainWindow::resetLayout() {
    restoreState(m_pristineState, kLayoutVersion);
    m_splitter->setSizes({460, 540});
    m_outputDock->raise();
}

void MainWindow::restoreLayout() {
    const QSettings settings;
    restoreGeometry(settings.value(QStringLiteral("window/geometry")).toByteArray());
    if (const QByteArray state = settings.value(QStringLiteral("window/state")).toByteArray(); restoreState(state, kLayoutVersion)) {
        m_inspection->placeMissing(state);
    }
    m_splitter->restoreState(settings.value(QStringLiteral("window/splitter")).toByteArray());
}

void MainWindow::saveLayout() const {
    QSettings settings;
    settings.setValue(QStringLiteral("window/geometry"), saveGeometry());
    settings.setValue(QStringLiteral("window/state"), saveState(kLayoutVersion));
    settings.setValue(QStringLiteral("window/splitter"), m_debugSplit.isEmpty() ? m_splitter->saveState() : m_debugSplit);
}

} // namespace stopline::app

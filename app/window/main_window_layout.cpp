// Sizes, places and colours of the window, and what is remembered of them.
#include "app/window/main_window.h"

#include "app/panels/diagram/diagram_pane.h"
#include "app/panels/messages/call_dock.h"
#include "app/panels/output/output_dock.h"
#include "app/panels/status/message_bar.h"
#include "app/source/source_view.h"
#include "app/widgets/actions.h"
#include "app/widgets/look.h"
#include "app/widgets/theme.h"
#include "app/window/inspection_panels.h"
#include "app/window/page_area.h"
#include "app/window/panel_layout.h"

#include <QActionGroup>
#include <QDockWidget>
#include <QSettings>
#include <QSplitter>
#include <QTabWidget>
#include <QTimer>

#include <algorithm>

namespace stopline::app {

void MainWindow::cycleSplitter() {
    const QList<int> sizes = m_splitter->sizes();
    const int total = qMax(1, sizes.value(0) + sizes.value(1));
    const int source = sizes.value(0) * 100 / total;
    const int next = source >= 99 ? 0 : source >= 50 ? 35 : source >= 20 ? 100 : 65;
    m_splitter->setSizes({total * next / 100, total - total * next / 100});
    QTimer::singleShot(0, m_source, &SourceView::showCursorLine); // when it has its new size
}

/// A recording is read in the diagram, and so is a program without lines. The source gets its room back when a
/// job stops in it.
void MainWindow::splitForRecording() {
    const bool reading = !m_session.recording().openedRecording().isEmpty() && !m_session.ranks().jobExists();
    if ((reading || m_withoutSource) && m_debugSplit.isEmpty()) {
        m_debugSplit = m_splitter->saveState();
        m_splitter->setSizes({4400, 5600});
    } else if (!reading && !m_withoutSource && !m_debugSplit.isEmpty()) {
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

void MainWindow::splitAsDefault() {
    // Under a laptop's title bar, the source still has 22 lines.
    const bool isLow = testAttribute(Qt::WA_Resized) && height() < 768;
    m_splitter->setSizes(isLow ? QList<int>{6400, 3600} : QList<int>{6000, 4000});
}

void MainWindow::followPanelContents() {
    connect(m_look, &Look::stackChanged, this, [this] {
        if (!m_look->frames().isEmpty()) {
            m_withoutSource =
                m_source->openCount() == 0 &&
                std::ranges::none_of(m_look->frames(), [](const mi::Frame& frame) { return frame.line > 0; });
            splitForRecording();
        }
    });
    // Other panels lead to calls themselves, and stay in front.
    connect(m_diagram, &DiagramPane::callPicked, this, [this] {
        if (!m_outputDock->visibleRegion().isEmpty()) {
            m_callDock->raise();
        }
    });
    connect(m_pages->pages(), &QTabWidget::currentChanged, m_source, [this] {
        QTimer::singleShot(0, m_source, &SourceView::showCursorLine); // when it has its new size
    });
    connect(m_session.events(), &replay::SessionEvents::timelineReplaced, this, [this] {
        if (m_session.executions().executions().size() < 2) {
            m_outputDock->raise();
        }
    });
}

void MainWindow::fitInto(const QRect& available) {
    constexpr QMargins kFrame(4, 36, 4, 8); // unknown before the window is shown
    const QRect room = available.marginsRemoved(kFrame);
    if (!isMaximized() && (width() > room.width() || height() > room.height())) {
        resize(size().boundedTo(room.size()));
        move(available.topLeft());
        if (m_debugSplit.isEmpty() && !QSettings().contains(QStringLiteral("window/splitter"))) {
            splitAsDefault();
        }
    }
}

void MainWindow::resetLayout() {
    m_panels->reset();
    splitAsDefault();
}

void MainWindow::restoreLayout() {
    const QSettings settings;
    restoreGeometry(settings.value(QStringLiteral("window/geometry")).toByteArray());
    m_splitter->restoreState(settings.value(QStringLiteral("window/splitter")).toByteArray());
    m_actions->details->setChecked(settings.value(QStringLiteral("window/details")).toBool());
    if (m_panels->restore(settings) == PanelLayout::Saved::ByEarlierVersion) {
        QTimer::singleShot(0, this, [this] { // after setLaunch(), which clears the bar
            m_bar->offer(tr("This layout was saved by an earlier version. The new default gives each panel "
                            "more height."),
                         tr("Use the new layout"), [this] { resetLayout(); });
        });
    }
}

void MainWindow::saveLayout() const {
    QSettings settings;
    settings.setValue(QStringLiteral("window/geometry"), saveGeometry());
    settings.setValue(QStringLiteral("window/details"), m_actions->details->isChecked());
    m_panels->save(settings);
    settings.setValue(QStringLiteral("window/splitter"), m_debugSplit.isEmpty() ? m_splitter->saveState() : m_debugSplit);
}

} // namespace stopline::app

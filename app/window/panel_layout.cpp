#include "app/window/panel_layout.h"

#include "app/widgets/panel_group.h"

#include <QDataStream>
#include <QEvent>
#include <QLayout>
#include <QSettings>
#include <QTabBar>
#include <QTabWidget>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr int kStateVersion = 2; ///< Qt restores no state of another version
constexpr auto kStateKey = "window/state";
constexpr auto kModeKey = "window/panels";

constexpr auto kArrangingKey = "window/arranging";
constexpr auto kDesignKey = "window/design";
constexpr int kDesign = 2; ///< It grows whenever the default places of the panels change.

/// The width of a column in lines of text, and its least and largest share of the window's width.
struct PanelWidth {
    int lines;
    double least;
    double most;
};
constexpr PanelWidth kVariablesWidth{21, 0.20, 0.22};
constexpr PanelWidth kTabsWidth{31, 0.28, 0.32};
constexpr double kVariablesShare = 0.67; ///< of the height that it shares with the stack

bool stateHasPanel(const QByteArray& state, const QDockWidget* dock) {
    QByteArray name;
    QDataStream stream(&name, QIODevice::WriteOnly);
    stream << dock->objectName();
    return state.contains(name);
}

} // namespace

PanelLayout::PanelLayout(QMainWindow* window, const Column& column)
    : QObject(window), m_window(window), m_column(column), m_fitDue(this) {
    window->addDockWidget(Qt::RightDockWidgetArea, column.variables);
    window->splitDockWidget(column.variables, column.firstTab, Qt::Horizontal);
    window->splitDockWidget(column.variables, column.stack, Qt::Vertical);
    window->setDockOptions(QMainWindow::AllowTabbedDocks | QMainWindow::AllowNestedDocks);
    window->setTabPosition(Qt::AllDockWidgetAreas, QTabWidget::North);
    window->setDocumentMode(true);
    m_arranging->setObjectName(u"arrangePanels"_s);
    m_arranging->setStatusTip(tr("Give the panels title bars, to move or close them"));
    m_arranging->setCheckable(true);
    connect(m_arranging, &QAction::toggled, this, &PanelLayout::updateTitleBars);
    m_fitDue.setSingleShot(true);
    connect(&m_fitDue, &QTimer::timeout, this, &PanelLayout::fit);
    window->installEventFilter(this);
}

void PanelLayout::addTab(QDockWidget* dock, Tab tab) {
    m_tabs.emplaceBack(dock, tab);
    m_window->tabifyDockWidget(m_column.firstTab, dock);
    if (tab == Tab::Hidden) {
        dock->hide();
    }
}

void PanelLayout::markDefault() {
    m_column.firstTab->raise();
    m_defaultState = m_window->saveState(kStateVersion);
    updateTitleBars();
    for (const auto* dock : m_window->findChildren<QDockWidget*>(Qt::FindDirectChildrenOnly)) {
        connect(dock, &QDockWidget::topLevelChanged, this, &PanelLayout::noteArranged); // also during a drag
    }
}

void PanelLayout::updateTitleBars() {
    constexpr auto kAll =
        QDockWidget::DockWidgetClosable | QDockWidget::DockWidgetMovable | QDockWidget::DockWidgetFloatable;
    for (auto* dock : m_window->findChildren<QDockWidget*>(Qt::FindDirectChildrenOnly)) {
        const bool isFree = m_arranging->isChecked() || dock->isFloating();
        dock->setFeatures(isFree ? kAll : QDockWidget::NoDockWidgetFeatures);
        setTitleBarHidden(dock, !isFree && dock != m_column.variables && dock != m_column.stack);
    }
}

void PanelLayout::reset() {
    m_window->restoreState(m_defaultState, kStateVersion);
    m_mode = Mode::Automatic;
    m_arranging->setChecked(false);
    updateTitleBars();
    m_column.firstTab->raise();
    m_fitDue.start();
}

PanelLayout::Saved PanelLayout::restore(const QSettings& settings) {
    const QByteArray state = settings.value(kStateKey).toByteArray();
    const auto mode = Mode(std::clamp(settings.value(kModeKey).toInt(), 0, int(Mode::Automatic)));
    const bool isEarlier = settings.value(kDesignKey).toInt() < kDesign;
    const auto apply = [this, state] {
        if (!m_window->restoreState(state, kStateVersion)) {
            return false;
        }
        for (const auto& [dock, tab] : std::as_const(m_tabs)) {
            if (!stateHasPanel(state, dock)) {
                m_window->addDockWidget(Qt::BottomDockWidgetArea, dock);
                m_window->tabifyDockWidget(m_column.firstTab, dock);
                dock->setVisible(tab != Tab::Hidden && !m_column.firstTab->isHidden());
            }
        }
        return true;
    };
    if ((isEarlier && mode == Mode::Automatic) || !apply()) {
        return Saved::Never;
    }
    m_mode = mode;
    m_arranging->setChecked(settings.value(kArrangingKey, true).toBool());
    updateTitleBars();
    // Qt 6.4 loses the stored sizes of a window that is not shown yet.
    QTimer::singleShot(0, this, [this, apply] {
        apply();
        m_window->layout()->activate();
        m_column.firstTab->raise();
        m_fitDue.start();
    });
    return isEarlier ? Saved::ByEarlierVersion : Saved::ByThisVersion;
}

void PanelLayout::save(QSettings& settings) const {
    settings.setValue(kStateKey, m_window->saveState(kStateVersion));
    settings.setValue(kDesignKey, kDesign);
    settings.setValue(kModeKey, int(m_mode));
    settings.setValue(kArrangingKey, m_arranging->isChecked());
}

void PanelLayout::noteArranged() {
    if (m_mode == Mode::Automatic) {
        m_mode = Mode::Arranged;
    }
}

bool PanelLayout::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == QEvent::Resize || event->type() == QEvent::Show) {
        m_fitDue.start();
    } else if (event->type() == QEvent::MouseButtonPress &&
               (m_window->cursor().shape() == Qt::SplitHCursor ||
                m_window->cursor().shape() == Qt::SplitVCursor)) { // on a separator
        noteArranged();
    } else if (event->type() == QEvent::ChildPolished) {
        if (auto* tabs = qobject_cast<QTabBar*>(dynamic_cast<QChildEvent&>(*event).child())) {
            tabs->setUsesScrollButtons(false);
            tabs->setExpanding(false);
        }
    }
    return QObject::eventFilter(watched, event);
}

void PanelLayout::fit() {
    if (m_mode != Mode::Automatic || !m_window->isVisible()) {
        return;
    }
    const auto [variables, stack, tabs] = m_column;
    const auto pixels = [this](const PanelWidth& width) {
        return std::clamp(width.lines * m_window->fontMetrics().height(),
                          int(m_window->width() * width.least), int(m_window->width() * width.most));
    };
    const int upper = int(m_window->height() * kVariablesShare);
    m_window->resizeDocks({variables, tabs}, {pixels(kVariablesWidth), pixels(kTabsWidth)}, Qt::Horizontal);
    m_window->resizeDocks({variables, stack}, {upper, m_window->height() - upper}, Qt::Vertical);
}

} // namespace stopline::app

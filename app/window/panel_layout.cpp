#include "app/window/panel_layout.h"

#include <QDataStream>
#include <QEvent>
#include <QSettings>
#include <QTabBar>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr int kStateVersion = 2; ///< Qt restores no state of another version
constexpr auto kStateKey = "window/state";
constexpr auto kModeKey = "window/panels";

constexpr double kColumnShare = 0.41;    ///< of the window's width
constexpr double kVariablesShare = 0.55; ///< of the column's width, beside the Call panel
constexpr double kUpperShare = 0.46;     ///< of the column's height, for everything above the tabs
constexpr double kMostStackShare = 0.4;  ///< of that, if Variables is shown too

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
    window->addDockWidget(Qt::RightDockWidgetArea, column.firstTab);
    window->splitDockWidget(column.variables, column.call, Qt::Horizontal);
    window->splitDockWidget(column.variables, column.stack, Qt::Vertical);
    m_fitDue.setSingleShot(true);
    connect(&m_fitDue, &QTimer::timeout, this, &PanelLayout::fit);
    window->installEventFilter(this);
}

void PanelLayout::addTab(QDockWidget* dock, Tab tab) {
    m_tabs.emplaceBack(dock, tab);
    m_window->tabifyDockWidget(m_column.firstTab, dock);
    if (tab == Tab::Hidden) {
        dock->hide();
    } else if (tab == Tab::WhenCounted) {
        m_empty.insert(dock);
        connect(dock, &QWidget::windowTitleChanged, this, [this, dock](const QString& title) {
            if (title.endsWith(u')')) {
                setEmpty(dock, false); // for good, because a tab that comes and goes moves the others
            }
        });
    }
}

void PanelLayout::setUpperTab(QDockWidget* dock) {
    m_upperTab = dock;
    m_tabs.emplaceBack(dock, Tab::Hidden);
    m_window->tabifyDockWidget(m_column.variables, dock);
    dock->hide();
    connect(dock, &QDockWidget::visibilityChanged, &m_fitDue, qOverload<>(&QTimer::start));
}

void PanelLayout::markDefault() {
    m_column.firstTab->raise();
    m_defaultState = m_window->saveState(kStateVersion);
    hideEmpty();
    for (const auto* dock : m_window->findChildren<QDockWidget*>()) {
        connect(dock, &QDockWidget::topLevelChanged, this, &PanelLayout::noteArranged); // also during a drag
    }
}

void PanelLayout::setEmpty(QDockWidget* dock, bool empty) {
    if (empty == m_empty.contains(dock)) {
        return;
    }
    if (empty) {
        m_empty.insert(dock);
        m_stackHeight = dock == m_column.stack ? 0 : m_stackHeight;
        if (m_mode != Mode::Inherited && !dock->isHidden()) {
            m_withheld.insert(dock);
            dock->hide();
        }
    } else {
        m_empty.remove(dock);
        if (m_withheld.remove(dock)) {
            dock->show();
        }
    }
    m_fitDue.start();
}

void PanelLayout::growStack(int height) {
    if (height > m_stackHeight) {
        m_stackHeight = height;
        m_fitDue.start();
    }
}

void PanelLayout::hideEmpty() {
    m_withheld.clear();
    for (QDockWidget* dock : std::exchange(m_empty, {})) {
        setEmpty(dock, true);
    }
}

void PanelLayout::reset() {
    m_window->restoreState(m_defaultState, kStateVersion);
    m_mode = Mode::Automatic;
    hideEmpty();
    m_column.firstTab->raise();
    m_fitDue.start();
}

PanelLayout::Saved PanelLayout::restore(const QSettings& settings) {
    const QByteArray state = settings.value(kStateKey).toByteArray();
    if (!m_window->restoreState(state, kStateVersion)) {
        return Saved::Never;
    }
    m_mode = Mode(std::clamp(settings.value(kModeKey).toInt(), 0, int(Mode::Automatic)));
    for (const auto& [dock, tab] : std::as_const(m_tabs)) {
        if (!stateHasPanel(state, dock)) {
            m_window->addDockWidget(Qt::BottomDockWidgetArea, dock);
            m_window->tabifyDockWidget(m_column.firstTab, dock);
            dock->setVisible(tab != Tab::Hidden && !m_column.firstTab->isHidden());
            m_column.firstTab->raise();
        }
    }
    hideEmpty();
    return settings.contains(kModeKey) ? Saved::ByThisVersion : Saved::ByEarlierVersion;
}

void PanelLayout::save(QSettings& settings) {
    for (QDockWidget* dock : std::as_const(m_withheld)) {
        dock->show(); // or it would count as closed by the user
    }
    settings.setValue(kStateKey, m_window->saveState(kStateVersion));
    settings.setValue(kModeKey, int(m_mode));
    hideEmpty();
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
            tabs->setElideMode(Qt::ElideNone); // scrolling keeps the names readable
        }
    }
    return QObject::eventFilter(watched, event);
}

void PanelLayout::fit() {
    if (m_mode != Mode::Automatic || !m_window->isVisible()) {
        return;
    }
    auto [variables, call, stack, tabs] = m_column;
    if (variables->isHidden() && m_upperTab != nullptr) {
        variables = m_upperTab;
    }
    const int width = int(m_window->width() * kColumnShare);
    const int height = m_window->centralWidget()->height();
    QDockWidget* left = variables->isHidden() ? stack : variables;
    if (!left->isHidden() && !call->isHidden()) {
        const int share = int(width * kVariablesShare);
        m_window->resizeDocks({left, call}, {share, width - share}, Qt::Horizontal);
    }
    m_window->resizeDocks({tabs}, {width}, Qt::Horizontal);

    int upper = int(height * kUpperShare);
    if (variables->isHidden() && call->isHidden()) {
        upper = std::clamp(m_stackHeight, 1, upper);
    }
    if (!variables->isHidden() && !stack->isHidden()) {
        const int share = std::clamp(m_stackHeight, 1, int(upper * kMostStackShare));
        m_window->resizeDocks({variables, stack}, {upper - share, share}, Qt::Vertical);
    } else if (!left->isHidden()) {
        m_window->resizeDocks({left}, {upper}, Qt::Vertical);
    }
    if (left->isHidden() && !call->isHidden()) {
        m_window->resizeDocks({call}, {upper}, Qt::Vertical);
    }
    m_window->resizeDocks({tabs}, {height - upper}, Qt::Vertical);
}

} // namespace stopline::app

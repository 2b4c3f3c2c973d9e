#include "app/panels/diagram/diagram_pane.h"

#include "app/panels/diagram/difference_overlay.h"
#include "app/panels/diagram/move_follower.h"
#include "app/panels/diagram/origin_overlay.h"
#include "viewer/widget/diagram_widget.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/look.h"
#include "app/script/diagram_marks.h"
#include "app/script/text.h"

#include <QAction>
#include <QEvent>
#include <QMenu>
#include <QSizePolicy>
#include <QTimer>
#include <QToolBar>
#include <QToolButton>
#include <QVBoxLayout>

namespace stopline::app {

using namespace replay;

DiagramPane::DiagramPane(Access session, Look* look, Actions* actions, QWidget* parent)
    : QWidget(parent), m_look(look), m_session(session), m_actions(actions),
      m_diagram(new viewer::DiagramWidget(this)), m_bar(new QToolBar(this)) {
    auto* layout = new QVBoxLayout(this);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->setSpacing(0);
    layout->addWidget(m_bar);
    layout->addWidget(m_diagram, 1);
    buildToolBar();
    followTimeline();
    showOriginOn(m_diagram, m_session, look);
    showDifferencesOn(m_diagram, m_session);

    connect(m_diagram, &viewer::DiagramWidget::selectionChanged, this,
            [this](const std::optional<CallRef>& call) {
                if (call && call != m_look->call()) {
                    emit callPicked();
                    m_look->selectCall(call, true);
                } else {
                    m_look->showCall(call, call.has_value());
                }
            });
    connect(m_diagram, &viewer::DiagramWidget::pointPicked, this, &DiagramPane::pickPoint);
    connect(m_diagram, &viewer::DiagramWidget::frontierRequested, this, [this](bool future) {
        chooseFrontier(future ? Frontier::Future : Frontier::Past);
        m_session.stoplines().point() ? makeChosenFrontierTheStopline() : setStopline();
    });
    connect(m_diagram, &viewer::DiagramWidget::stoplineRequested, this, [this] {
        // There the point is meant, which its menu has just set; F4 means the selected call.
        if (m_session.stoplines().point()) {
            makeChosenFrontierTheStopline();
        } else {
            setStopline();
        }
    });
    m_diagram->setSiteText([this](const CallRef& call) { return locationText(m_session.recording().sourceOf(call)); });
    connect(m_diagram, &viewer::DiagramWidget::goRequested, this,
            [this] { perform(Verb::Go, QStringLiteral("go")); });
    connect(m_diagram, &viewer::DiagramWidget::undoRequested, this,
            [this] { trigger(m_actions->undo); });
    connect(m_diagram, &viewer::DiagramWidget::rollbackRequested, this,
            [this] { trigger(m_actions->rollback); });
    connect(m_diagram, &viewer::DiagramWidget::sourceRequested, this,
            [this](const CallRef& call) { m_look->selectCall(call, true); });
    connect(m_diagram, &viewer::DiagramWidget::callActivated, this, &DiagramPane::visit);
    connect(look, &Look::visitWanted, this, &DiagramPane::visit);
    connect(m_diagram, &viewer::DiagramWidget::focusRequested, this,
            [this](RankId rank) { m_look->showRank(rank); });
    connect(m_diagram, &viewer::DiagramWidget::hovered, this, &DiagramPane::hovered);

    connect(look, &Look::callChanged, this, [this] {
        if (m_diagram->selection() != m_look->call()) {
            m_diagram->select(m_look->call());
            if (m_look->call()) {
                m_diagram->reveal(*m_look->call());
            }
        }
        m_actions->setSelectionAvailable(m_look->call().has_value());
    });
    connect(look, &Look::callSelected, this, &DiagramPane::setStopline);
    // Another execution: places on the axis of the one before mean nothing.
    connect(m_session.events(), &SessionEvents::executionsChanged, m_diagram, &viewer::DiagramWidget::fitWork);
    connect(m_session.events(), &SessionEvents::racesChanged, this, &DiagramPane::updateRaces);
    m_diagram->setAlternatives([this](const CallRef& call) {
        std::vector<CallRef> sends;
        for (const Race& race : m_session.races().analysis().racesOf(call)) {
            for (const Alternative& one : m_session.races().analysis().alternatives(race)) {
                sends.push_back(one.send);
            }
        }
        return sends;
    });
    connect(m_diagram, &viewer::DiagramWidget::otherMessageRequested, this,
            [this](const CallRef& call, const CallRef& send) { m_actions->take(call, send); });
    connect(m_session.events(), &SessionEvents::timelineChanged, m_diagram, &viewer::DiagramWidget::timelineChanged);
    connect(m_session.events(), &SessionEvents::stoplineChanged, this, &DiagramPane::updateLines);
    connect(m_session.events(), &SessionEvents::ranksChanged, this, &DiagramPane::scheduleRows);
    connect(m_session.events(), &SessionEvents::rankChanged, this, &DiagramPane::scheduleRows);
    connect(m_session.events(), &SessionEvents::findingsChanged, this, &DiagramPane::scheduleRows);
    connect(m_session.events(), &SessionEvents::checkpointsChanged, this, &DiagramPane::scheduleRows);
    connect(m_session.events(), &SessionEvents::stopped, this, &DiagramPane::updateStops);
    followMovesOn(m_diagram, m_session, look);
    connect(m_session.events(), &SessionEvents::jobEnded, this, [this] {
        if (!m_diagram->viewChosen()) {
            m_diagram->fitWork();
        }
    });
    connect(m_session.events(), &SessionEvents::historyChanged, this, &DiagramPane::updateStops);
    connect(m_session.events(), &SessionEvents::operationFinished, this, &DiagramPane::updateStops);
    connect(m_session.events(), &SessionEvents::focusChanged, this,
            [this] { m_diagram->setFocusRank(m_session.ranks().shownRank()); });
    m_diagram->setTimeline(&m_session.recording().timeline());
    updateRows();
    updateLines();
}

/// The session may emit other signals between freeing a timeline and timelineReplaced(). These connections come first,
/// so that no later one makes the diagram read the old timeline.
void DiagramPane::followTimeline() {
    const auto take = [this] { m_diagram->setTimeline(&m_session.recording().timeline()); };
    const auto check = [this, take] {
        if (m_diagram->timeline() != &m_session.recording().timeline()) {
            take();
        }
    };
    connect(m_session.events(), &SessionEvents::timelineReplaced, this, take);
    for (const auto signal : {&SessionEvents::executionsChanged, &SessionEvents::racesChanged, &SessionEvents::focusChanged, &SessionEvents::stoplineChanged,
                              &SessionEvents::historyChanged, &SessionEvents::stopped, &SessionEvents::timelineChanged}) {
        connect(m_session.events(), signal, this, check);
    }
    connect(m_session.events(), &SessionEvents::operationFinished, this, check);
    connect(m_session.events(), &SessionEvents::jobEnded, this, check);
    connect(m_look, &Look::callChanged, this, check);
}

void DiagramPane::addBar(QWidget* bar) {
    static_cast<QVBoxLayout*>(layout())->insertWidget(1, bar);
}

void DiagramPane::buildToolBar() {
    m_bar->setIconSize(QSize(18, 18));
    m_bar->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    const auto add = [this](QAction* action, const QString& shortText) {
        m_bar->addAction(action);
        action->setIconText(shortText);
    };
    add(m_actions->pastFrontier, tr("Past frontier"));
    add(m_actions->futureFrontier, tr("Future frontier"));
    add(m_actions->go, tr("Go to stopline"));
    auto* gap = new QWidget(this);
    gap->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    m_bar->addWidget(gap);
    add(m_actions->zoomOut, tr("Zoom out"));
    add(m_actions->zoomIn, tr("Zoom in"));
    auto* view = new QToolButton(this);
    view->setDefaultAction(m_actions->fitAll);
    view->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    view->setMenu(new QMenu(view));
    view->setPopupMode(QToolButton::MenuButtonPopup);
    for (const QList<QAction*>& group :
         {QList{m_actions->recentCalls, m_actions->lastStop},
          QList{m_actions->axisTime, m_actions->axisLogical, m_actions->axisEvents},
          QList{m_actions->refresh, m_actions->follow, m_actions->analysisBar}}) {
        view->menu()->addActions(group);
        view->menu()->addSeparator();
    }
    m_bar->addWidget(view);

    connect(m_actions->pointBefore, &QAction::triggered, this, [this] { setPoint(false); });
    connect(m_actions->pointAfter, &QAction::triggered, this, [this] { setPoint(true); });
    connect(m_actions->pastFrontier, &QAction::triggered, this, [this] {
        chooseFrontier(Frontier::Past);
        setStopline();
    });
    connect(m_actions->futureFrontier, &QAction::triggered, this, [this] {
        chooseFrontier(Frontier::Future);
        setStopline();
    });
    connect(m_actions->stoplineHere, &QAction::triggered, this, &DiagramPane::setStopline);
    connect(m_actions->nearestCut, &QAction::triggered, this, [this] {
        if (takeSelectedPoint()) {
            m_actions->commands()->start(QStringLiteral("stopline nearest"));
        }
    });
    const std::array axisActions{m_actions->axisTime, m_actions->axisEvents, m_actions->axisLogical};
    for (const viewer::Axis axis : viewer::kAxes) {
        connect(axisActions[std::size_t(axis)], &QAction::triggered, this, [this, axis] { m_diagram->setAxis(axis); });
    }
    connect(m_diagram, &viewer::DiagramWidget::axisChanged, this,
            [this, axisActions] { axisActions[std::size_t(m_diagram->axis())]->setChecked(true); });
    connect(m_actions->recentCalls, &QAction::triggered, m_diagram, &viewer::DiagramWidget::fitRecent);
    connect(m_actions->fitAll, &QAction::triggered, m_diagram, &viewer::DiagramWidget::fitAll);
    connect(m_actions->lastStop, &QAction::triggered, m_diagram, &viewer::DiagramWidget::fitLastStop);
    connect(m_actions->zoomIn, &QAction::triggered, this, [this] { m_diagram->zoomBy(2); });
    connect(m_actions->zoomOut, &QAction::triggered, this, [this] { m_diagram->zoomBy(0.5); });
    m_actions->pastFrontier->setChecked(true);
}

void DiagramPane::perform(Verb verb, const QString& command) {
    const QString why = m_actions->commands()->whyNot(command);
    if (why.isEmpty()) {
        emit m_actions->commandGiven(verb);
        m_actions->commands()->start(command);
    } else {
        emit hovered(tr("%1: not now. %2").arg(verbName(verb), why));
    }
}

void DiagramPane::trigger(QAction* action) {
    if (action->isEnabled()) {
        action->trigger();
    } else {
        emit hovered(action->statusTip());
    }
}

void DiagramPane::visit(const CallRef& call) {
    if (const QString operation = m_session.control().operation(); !operation.isEmpty()) {
        emit hovered(tr("Not now: %1").arg(operation));
        return;
    }
    m_look->showRank(call.rank);
    pickPoint({call, false});
    perform(Verb::Go, QStringLiteral("go nearest"));
}

void DiagramPane::setPoint(bool after) {
    const auto call = m_look->call();
    if (!call || !hasCall(m_session.recording().timeline(), *call)) {
        emit hovered(tr("Select a call first."));
        return;
    }
    if (after && m_session.recording().timeline().call(*call).end.value() == 0) {
        emit hovered(tr("The call has not ended: there is no place after it yet."));
        return;
    }
    pickPoint(Point{*call, after});
}

void DiagramPane::chooseFrontier(Frontier which) {
    m_chosen = which;
    (which == Frontier::Past ? m_actions->pastFrontier : m_actions->futureFrontier)->setChecked(true);
    updateLines();
}

/// The selected call wins over a point set earlier: that is what the user looks at.
bool DiagramPane::takeSelectedPoint() {
    const auto call = m_look->call();
    const auto point = m_session.stoplines().point();
    if (call && (!point || point->call != *call)) {
        setPoint(false);
    }
    if (!m_session.stoplines().point()) {
        emit hovered(tr("Select a call first: the stopline goes through it."));
        return false;
    }
    return true;
}

void DiagramPane::setStopline() {
    if (takeSelectedPoint()) {
        makeChosenFrontierTheStopline();
    }
}

void DiagramPane::pickPoint(const Point& point) {
    m_actions->commands()->start(QStringLiteral("point %1 call %2 %3")
                                     .arg(rankText(point.call.rank))
                                     .arg(point.call.call.value())
                                     .arg(point.after ? u"after" : u"before"));
    makeChosenFrontierTheStopline();
}

void DiagramPane::makeChosenFrontierTheStopline() {
    m_actions->commands()->start(m_chosen == Frontier::Past ? QStringLiteral("stopline past")
                                                            : QStringLiteral("stopline future"));
}

void DiagramPane::preview(const std::optional<Cut>& places) {
    m_diagram->setGhost(places);
}

void DiagramPane::previewOnHover(QToolButton* button) {
    button->installEventFilter(this);
}

bool DiagramPane::eventFilter(QObject* watched, QEvent* event) {
    if (event->type() == QEvent::Enter || event->type() == QEvent::Leave) {
        const auto* button = qobject_cast<QToolButton*>(watched);
        const QAction* action = button != nullptr ? button->defaultAction() : nullptr;
        const bool enter = event->type() == QEvent::Enter;
        if (action == m_actions->undo) {
            preview(enter ? m_session.travel().undoTarget() : std::nullopt);
        } else if (action == m_actions->rollback) {
            preview(enter ? m_session.travel().rollbackTarget() : std::nullopt);
        }
    }
    return QWidget::eventFilter(watched, event);
}

void DiagramPane::updateLines() {
    m_diagram->setPoint(m_session.stoplines().point());
    m_diagram->setPastFrontier(m_session.stoplines().frontier(Frontier::Past));
    m_diagram->setFutureFrontier(m_session.stoplines().frontier(Frontier::Future));
    m_diagram->setChosenFrontier(m_chosen == Frontier::Future);
    m_diagram->setStopline(m_session.stoplines().stopline());
    m_actions->stoplineHere->setText(m_chosen == Frontier::Past ? tr("&Set stopline (past frontier)")
                                                                : tr("&Set stopline (future frontier)"));
}

void DiagramPane::updateRaces() {
    m_diagram->setRaces(diagramRaces(m_session));
}

/// Many ranks change at once; one repaint serves them all.
void DiagramPane::scheduleRows() {
    if (!m_rowsDue) {
        m_rowsDue = true;
        QTimer::singleShot(0, this, &DiagramPane::updateRows);
    }
}

void DiagramPane::updateRows() {
    m_rowsDue = false;
    m_diagram->setRowStates(diagramRows(m_session));
    m_diagram->setFocusRank(m_session.ranks().shownRank());
}

void DiagramPane::updateStops() {
    m_diagram->setStops(diagramStops(m_session));
    updateRows();
}

} // namespace stopline::app

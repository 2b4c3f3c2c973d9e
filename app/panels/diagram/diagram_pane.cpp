#include "app/panels/diagram/diagram_pane.h"

#include "app/dispatch/front_end_state.h"
#include "app/panels/diagram/difference_overlay.h"
#include "app/panels/diagram/earlier_events.h"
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
#include <QLabel>
#include <QMenu>
#include <QSizePolicy>
#include <QToolBar>
#include <QToolButton>
#include <QVBoxLayout>

namespace stopline::app {

using namespace replay;

namespace {
constexpr std::array kStoplineKinds{StoplineKind::Nearest, StoplineKind::Past, StoplineKind::Future};
} // namespace

DiagramPane::DiagramPane(Access session, Look* look, Actions* actions, QWidget* parent)
    : QWidget(parent), m_look(look), m_session(session), m_actions(actions),
      m_diagram(new viewer::DiagramWidget(this)), m_bar(new QToolBar(this)) {
    auto* layout = new QVBoxLayout(this);
    layout->setContentsMargins(0, 0, 0, 0);
    layout->setSpacing(0);
    layout->addWidget(m_bar);
    layout->addWidget(m_diagram, 1);
    m_diagram->setFoldsRanks(true);
    buildToolBar();
    followTimeline();
    loadEarlierEventsOn(m_diagram, m_actions->commands());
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
    connect(m_diagram, &viewer::DiagramWidget::pointPicked, this,
            [this](const Point& point) { setStoplineAt(point, m_chosen); });
    // In the diagram the point is meant, which its menu has just set; F4 means the selected call.
    const auto throughPoint = [this](StoplineKind kind) {
        if (m_session.stoplines().point()) {
            setStoplineAtPoint(kind);
        } else {
            setStopline(kind);
        }
    };
    connect(m_diagram, &viewer::DiagramWidget::frontierRequested, this,
            [throughPoint](bool future) { throughPoint(future ? StoplineKind::Future : StoplineKind::Past); });
    connect(m_diagram, &viewer::DiagramWidget::stoplineRequested, this, [this, throughPoint] { throughPoint(m_chosen); });
    m_diagram->setSiteText([this](const CallRef& call) { return locationText(m_session.recording().sourceOf(call)); });
    connect(m_diagram, &viewer::DiagramWidget::goRequested, this, &DiagramPane::goToStopline);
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
    connect(look, &Look::callSelected, this, [this] { setStopline(m_chosen); });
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
            m_diagram->fitRecent();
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
    auto* title = new QLabel(tr("Stopline:"), m_bar);
    title->setContentsMargins(6, 0, 4, 0);
    m_bar->addWidget(title);
    add(m_actions->nearestCut, tr("Nearest cut"));
    add(m_actions->pastFrontier, tr("Past frontier"));
    add(m_actions->futureFrontier, tr("Future frontier"));
    m_bar->addSeparator();
    add(m_actions->go, tr("Go to stopline"));
    auto* gap = new QWidget(this);
    gap->setSizePolicy(QSizePolicy::Expanding, QSizePolicy::Preferred);
    m_bar->addWidget(gap);
    add(m_actions->zoomOut, tr("Zoom out"));
    add(m_actions->zoomIn, tr("Zoom in"));
    for (QAction* zoom : {m_actions->zoomOut, m_actions->zoomIn}) {
        qobject_cast<QToolButton*>(m_bar->widgetForAction(zoom))->setToolButtonStyle(Qt::ToolButtonIconOnly);
    }
    auto* view = new QToolButton(this);
    view->setDefaultAction(m_actions->fitAll);
    view->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    view->setMenu(new QMenu(view));
    view->setPopupMode(QToolButton::MenuButtonPopup);
    for (const QList<QAction*>& group :
         {QList{m_actions->recentCalls, m_actions->lastStop},
          QList{m_actions->axisTime, m_actions->axisLogical, m_actions->axisEvents},
          QList{m_actions->refresh, m_actions->follow, m_actions->analysisBar, m_actions->details}}) {
        view->menu()->addActions(group);
        view->menu()->addSeparator();
    }
    m_bar->addWidget(view);

    connect(m_actions->pointBefore, &QAction::triggered, this, [this] { setPoint(false); });
    connect(m_actions->pointAfter, &QAction::triggered, this, [this] { setPoint(true); });
    for (const StoplineKind kind : kStoplineKinds) {
        connect(actionOf(kind), &QAction::triggered, this, [this, kind] { setStopline(kind); });
    }
    connect(m_actions->stoplineHere, &QAction::triggered, this, [this] { setStopline(m_chosen); });
    connect(m_actions->details, &QAction::toggled, m_diagram, &viewer::DiagramWidget::setShowsDetails);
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
    if (m_chosen == StoplineKind::Nearest) {
        pickPoint({call, false});
        perform(Verb::Go, QStringLiteral("go nearest"));
    } else {
        setStoplineAt({call, false}, m_chosen);
        goToStopline();
    }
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
    setStoplineAt({*call, after}, m_chosen);
}

QAction* DiagramPane::actionOf(StoplineKind kind) const {
    return std::array{m_actions->nearestCut, m_actions->pastFrontier, m_actions->futureFrontier}.at(std::size_t(kind));
}

/// The selected call wins over a point set earlier: that is what the user looks at.
void DiagramPane::setStopline(StoplineKind kind) {
    const auto call = m_look->call();
    const auto point = m_session.stoplines().point();
    if (call && hasCall(m_session.recording().timeline(), *call) && (!point || point->call != *call)) {
        setStoplineAt({*call, false}, kind);
    } else if (point) {
        setStoplineAtPoint(kind);
    } else {
        m_chosen = kind;
        actionOf(kind)->setChecked(true);
        emit hovered(tr("Select a call: the stopline goes through it."));
    }
}

void DiagramPane::pickPoint(const Point& point) {
    m_actions->commands()->start(QStringLiteral("point %1 %2 %3")
                                     .arg(rankText(point.call.rank))
                                     .arg(m_session.recording().timeline().call(point.call).begin.value())
                                     .arg(point.after ? u"after" : u"before"));
}

void DiagramPane::setStoplineAt(const Point& point, StoplineKind kind) {
    pickPoint(point);
    setStoplineAtPoint(kind);
}

void DiagramPane::setStoplineAtPoint(StoplineKind kind) {
    static constexpr std::array kCommands{"stopline nearest", "stopline past", "stopline future"};
    m_chosen = kind;
    m_actions->commands()->start(QString::fromLatin1(kCommands.at(std::size_t(kind))));
}

/// In a long run, the nearest cut takes a moment, and the stopline is still that of the last point.
void DiagramPane::goToStopline() {
    const bool isPending = m_chosen == StoplineKind::Nearest && m_actions->commands()->isAtWork(QStringLiteral("stopline"));
    perform(Verb::Go, isPending ? QStringLiteral("go nearest") : QStringLiteral("go"));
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
    m_diagram->setStopline(m_session.stoplines().stopline());
    const std::optional<StoplineKind> kind = m_look->frontEnd()->stoplineChoice().kind(m_session.stoplines());
    const bool isOfOtherKind = m_session.stoplines().stopline() && !kind;
    m_chosen = isOfOtherKind ? StoplineKind::Nearest : kind.value_or(m_chosen);
    for (const StoplineKind one : kStoplineKinds) {
        actionOf(one)->setChecked(one == m_chosen && !isOfOtherKind);
    }
}

void DiagramPane::updateRaces() {
    m_diagram->setRaces(diagramRaces(m_session));
}

/// Many ranks change at once; one repaint serves them all.
void DiagramPane::scheduleRows() {
    m_rowUpdate.request();
}

void DiagramPane::updateRows() {
    m_diagram->setRowStates(diagramRows(m_session));
    m_diagram->setFocusRank(m_session.ranks().shownRank());
}

void DiagramPane::updateStops() {
    m_diagram->setStops(diagramStops(m_session));
    m_rowUpdate.runForJobOf(m_session.ranks().rankCount());
}

} // namespace stopline::app

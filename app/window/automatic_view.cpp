#include "app/window/automatic_view.h"

#include "app/dispatch/rank_lists.h"
#include "app/panels/diagram/diagram_pane.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "app/window/main_window.h"
#include "replay/analyses/explain/explainer.h"
#include "replay/analyses/session/api/finding_api.h"
#include "viewer/widget/diagram_widget.h"

#include <QApplication>

#include <algorithm>

namespace stopline::app {

using namespace replay;

AutomaticView::AutomaticView(MainWindow* window) : QObject(window), m_window(window) {
    const SessionEvents* events = window->session().events();
    viewer::DiagramWidget* diagram = window->diagramPane()->diagram();
    connect(events, &SessionEvents::findingsChanged, this, &AutomaticView::pauseAtDeadlock,
            Qt::QueuedConnection);

    m_due.setSingleShot(true);
    m_due.callOnTimeout(this, &AutomaticView::chooseAxis);
    connect(events, &SessionEvents::stopped, &m_due, qOverload<>(&QTimer::start));
    connect(events, &SessionEvents::jobEnded, &m_due, qOverload<>(&QTimer::start));
    connect(diagram, &viewer::DiagramWidget::axisChanged, this, [this] { m_hasAxis = true; });
    connect(window->actions()->axisTime, &QAction::triggered, this, [this] { m_hasAxis = true; });

    // A click sets the stopline, and the picture must not move under a second one.
    m_stoplineDue.setSingleShot(true);
    m_stoplineDue.setInterval(QApplication::doubleClickInterval());
    m_stoplineDue.callOnTimeout(diagram, &viewer::DiagramWidget::fitStopline);
    connect(events, &SessionEvents::stoplineChanged, &m_stoplineDue, qOverload<>(&QTimer::start));
}

void AutomaticView::pauseAtDeadlock() {
    const UsesAll session = m_window->session();
    const Finding* deadlock = session.findings().deadlock();
    if (std::exchange(m_knowsDeadlock, deadlock != nullptr) || deadlock == nullptr ||
        !session.control().operation().isEmpty() || session.explainer().explaining() ||
        !session.control().whyNot(Verb::Pause).isEmpty()) {
        return;
    }
    const auto stillWorks = [&](RankId rank) {
        const RankView view = session.ranks().live(rank);
        return view.phase == RankPhase::Running && !view.insideMpi &&
               !std::ranges::binary_search(deadlock->ranks, rank);
    };
    if (std::ranges::none_of(allRanks(session), stillWorks)) {
        m_window->actions()->commands()->start(QStringLiteral("pause"));
    }
}

void AutomaticView::chooseAxis() {
    viewer::DiagramWidget* diagram = m_window->diagramPane()->diagram();
    if (!m_hasAxis && !diagram->viewChosen() && diagram->hidesCalls()) {
        diagram->setAxis(viewer::Axis::Logical);
    }
}

} // namespace stopline::app

#include "app/views/following_dock.h"

#include <QBoxLayout>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

constexpr int kGatherStopsMs = 300;

} // namespace

FollowingDock::FollowingDock(const QString& title, const QString& name, Access session, Look* look,
                             QWidget* parent)
    : QDockWidget(title, parent), m_session(session), m_look(look) {
    setObjectName(name);
    m_due.setParent(this);
    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, &FollowingDock::reloadIfDue);
    connect(this, &QDockWidget::visibilityChanged, this, [this](bool visible) {
        m_onScreen = visible;
        m_due.start(0);
    });
    for (const auto signal : {&SessionEvents::stopped, &SessionEvents::ranksChanged}) {
        connect(m_session.events(), signal, this, &FollowingDock::invalidate);
    }
    connect(m_session.events(), &SessionEvents::operationChanged, this,
            [this] { m_due.start(kGatherStopsMs); });
    connect(m_session.events(), &SessionEvents::rankChanged, this, [this](RankId rank) {
        const RankBrief view = m_session.ranks().brief(rank);
        const std::tuple state(view.phase, view.thread, view.pid);
        const auto index = std::size_t(rank.value());
        m_states.resize(std::max(m_states.size(), index + 1));
        if (std::exchange(m_states[index], state) != state) {
            m_outdated = true;
            m_due.start(kGatherStopsMs);
        }
    });
}

void FollowingDock::followValues() {
    connect(m_session.events(), &SessionEvents::frameSelected, this, &FollowingDock::invalidate);
    connect(m_look, &Look::valueEdited, this, &FollowingDock::invalidate);
}

void FollowingDock::invalidate() {
    m_outdated = true;
    m_due.start(0);
}

void FollowingDock::reloadIfDue() {
    if (m_outdated && m_onScreen && m_session.control().operation().isEmpty()) {
        m_outdated = false;
        m_waiting = true;
        m_requests.cancel();
        reload();
    }
}

void FollowingDock::setContent(const QList<QWidget*>& controls, QWidget* content) {
    auto* body = new QWidget(this);
    auto* column = new QVBoxLayout(body);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(0);
    auto* row = new QHBoxLayout;
    row->setContentsMargins(4, 2, 4, 2);
    row->setSpacing(6);
    for (QWidget* control : controls) {
        row->addWidget(control, control == controls.first() ? 1 : 0);
    }
    column->addLayout(row);
    column->addWidget(content, 1);
    setWidget(body);
    setFocusProxy(controls.first());
}

void focusOnRanks(Uses<RankApi> session, Look& look, const QVector<RankId>& ranks) {
    if (ranks.isEmpty()) {
        return;
    }
    session.ranks().setFocus(ranks.size() == session.ranks().rankCount() ? Focus{} : Focus::of(ranks));
    look.showRank(ranks.contains(look.rank()) ? look.rank() : ranks.first());
}

} // namespace stopline::app

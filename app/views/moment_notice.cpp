#include "app/views/moment_notice.h"

#include "app/widgets/look.h"
#include "replay/debugger/session/inspect/rank_queries.h"

#include <QBoxLayout>
#include <QPushButton>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

MomentNotice::MomentNotice(Access session, Look* look, QDockWidget* panel)
    : Banner(QColor::fromRgb(0xe69f00), panel->widget()), m_session(session) {
    constexpr int kGatherMs = 100;
    setObjectName(u"momentNotice"_s);
    m_text->setTextFormat(Qt::PlainText);
    m_text->setWordWrap(true);
    m_align->setToolTip(tr("Bring the other ranks to the shown rank's collective or iteration"));
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(10, 2, 4, 2);
    row->addWidget(m_text, 1);
    row->addWidget(m_align);
    qobject_cast<QBoxLayout*>(panel->widget()->layout())->insertWidget(0, this);
    hide();

    m_due.setSingleShot(true);
    connect(&m_due, &QTimer::timeout, this, &MomentNotice::work);
    connect(m_align, &QPushButton::clicked, look, [look] { emit look->commandWanted(u"align"_s); });
    for (const auto signal :
         {&SessionEvents::stopped, &SessionEvents::focusChanged, &SessionEvents::ranksChanged,
          &SessionEvents::operationChanged, &SessionEvents::timelineReplaced}) {
        connect(session.events(), signal, this, [this] { restart(0); });
    }
    connect(session.events(), &SessionEvents::rankChanged, this, [this] { restart(kGatherMs); });
    connect(panel, &QDockWidget::visibilityChanged, this, [this](bool visible) {
        m_onScreen = visible;
        restart(0);
    });
}

void MomentNotice::setRanks(const QVector<RankId>& ranks) {
    m_ranks = ranks;
    restart(0);
}

void MomentNotice::restart(int delayMs) {
    m_alignment.reset();
    m_due.start(delayMs);
}

void MomentNotice::work() {
    if (!m_onScreen || !m_session.control().operation().isEmpty()) {
        return;
    }
    const QVector<RankId> ranks = m_ranks.value_or(everyRank(m_session.ranks()));
    if (ranks.size() < 2) {
        hide();
        return;
    }
    if (!m_alignment) {
        m_alignment.emplace(m_session);
    }
    if (!m_alignment->advance(Deadline::slice())) {
        m_due.start(0);
        return;
    }
    const QString drift = m_alignment->driftText(ranks);
    const bool helps =
        !drift.isEmpty() && std::ranges::any_of(m_alignment->moves(), &std::optional<Place>::has_value);
    m_alignment.reset();
    m_text->setText(drift.left(1).toUpper() + drift.mid(1) + u'.' +
                    (helps ? QString() : tr(" The recorded calls allow no nearer places.")));
    m_align->setVisible(helps);
    setVisible(!drift.isEmpty());
}

} // namespace stopline::app

#include "app/panels/status/status_line.h"

#include "app/script/text.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "replay/model/describe/words.h"

#include <QAction>
#include <QLabel>
#include <QLocale>
#include <QStatusBar>
#include <QToolButton>

namespace stopline::app {

using namespace replay;

StatusLine::StatusLine(Access session, QStatusBar* bar, Actions* actions)
    : QObject(bar), m_session(session), m_commands(actions->commands()), m_operation(new QLabel(bar)), m_cancel(new QToolButton(bar)),
      m_rank(new QLabel(bar)), m_stop(new QLabel(bar)), m_events(new QLabel(bar)), m_gdb(new QLabel(bar)) {
    m_cancel->setDefaultAction(actions->cancel);
    m_cancel->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    m_cancel->setAutoRaise(true);
    bar->addPermanentWidget(m_operation);
    bar->addPermanentWidget(m_cancel);
    for (QLabel* label : {m_rank, m_stop, m_events, m_gdb}) {
        label->setContentsMargins(6, 0, 6, 0);
        bar->addPermanentWidget(label);
    }
    for (const auto signal :
         {&SessionEvents::ranksChanged, &SessionEvents::focusChanged, &SessionEvents::stopped, &SessionEvents::timelineChanged,
          &SessionEvents::timelineReplaced, &SessionEvents::operationChanged, &SessionEvents::historyChanged}) {
        connect(session.events(), signal, this, &StatusLine::update);
    }
    connect(session.events(), &SessionEvents::rankChanged, this, &StatusLine::update);
    connect(m_commands, &CommandLauncher::progressChanged, this, &StatusLine::update);
    update();
}

QString StatusLine::text() const {
    QStringList parts;
    for (const QLabel* label : {m_operation, m_rank, m_stop, m_events, m_gdb}) {
        if (!label->text().isEmpty()) {
            parts << label->text();
        }
    }
    return parts.join(QStringLiteral(" | "));
}

void StatusLine::setShowsCounters(bool shows) {
    m_showsCounters = shows;
    update();
}

void StatusLine::update() {
    m_filling.runForJobOf(m_session.ranks().rankCount());
}

void StatusLine::fill() {
    const int count = m_session.ranks().rankCount();
    QString operation = m_session.control().operation();
    if (operation.isEmpty()) {
        operation = m_commands->progress();
    }
    m_operation->setText(operation);
    m_operation->setVisible(!operation.isEmpty());
    m_cancel->setVisible(!operation.isEmpty());
    for (QLabel* label : {m_rank, m_stop, m_events}) {
        label->setVisible(count > 0 && m_showsCounters);
    }
    if (count == 0) {
        m_gdb->hide();
        for (QLabel* label : {m_rank, m_stop, m_events, m_gdb}) {
            label->clear();
        }
        return;
    }
    const RankId shown = m_session.ranks().shownRank();
    m_rank->setText(
        tr("rank %1 @ event %2").arg(rankText(shown)).arg(eventCountText(m_session.ranks().live(shown).place.event)));
    const auto& stops = m_session.history().stops();
    m_stop->setText(stops.isEmpty() ? tr("no stop yet") : tr("stop #%1").arg(stops.last().number));
    const Timeline& timeline = m_session.recording().timeline();
    quint64 events = 0;
    for (int rank = 0; rank < count; ++rank) {
        // Of ranks that run, what they have recorded and nobody has read yet counts as well.
        const quint64 read = rank < timeline.rankCount() ? timeline.lastEvent(RankId{rank}).value() : 0;
        events += qMax<quint64>(read, m_session.ranks().liveBrief(RankId{rank}).place.event.value());
    }
    m_events->setText(tr("%1 events").arg(QLocale().toString(events)));
    int live = 0;
    int gdbs = 0;
    int well = 0;
    bool trouble = false;
    QVector<int> silent;
    for (int rank = 0; rank < count; ++rank) {
        const RankBrief view = m_session.ranks().brief(RankId{rank});
        if (view.phase == RankPhase::NotStarted || view.phase == RankPhase::Exited) {
            continue;
        }
        ++live;
        const bool broken = view.phase == RankPhase::Failed || view.phase == RankPhase::Lost;
        gdbs += view.gdbPid != 0 || view.phase == RankPhase::Failed ? 1 : 0;
        well += view.gdbPid != 0 && !view.silent && !broken ? 1 : 0;
        trouble = trouble || broken;
        if (view.silent) {
            silent << rank;
        }
    }
    m_gdb->setVisible(m_showsCounters || trouble || !silent.isEmpty());
    const QString of = gdbs == 0 ? tr("no gdb started") : tr("gdb %1/%2").arg(well).arg(gdbs);
    const QString fine = gdbs == 0 ? of : tr("%1 ok").arg(of);
    m_gdb->setText(live == 0            ? tr("no rank alive")
                   : silent.size() == 1 ? tr("%1, rank %2 silent").arg(of).arg(silent.first())
                   : !silent.isEmpty()  ? tr("%1, ranks %2 silent").arg(of, rankSetText(silent))
                   : !trouble           ? fine
                                        : tr("%1, see the log").arg(fine));
}

} // namespace stopline::app

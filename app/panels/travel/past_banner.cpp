#include "app/panels/travel/past_banner.h"

#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "replay/analyses/session/api/debug_build_api.h"
#include "replay/analyses/session/api/memory_api.h"
#include "replay/debugger/job/verdicts.h"
#include "replay/debugger/session/api/saving_api.h"
#include "replay/debugger/session/api/trust.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/steps/time_steps.h"
#include "replay/model/describe/words.h"

#include <QHBoxLayout>
#include <QLabel>
#include <QSizePolicy>
#include <QTimer>
#include <QToolButton>

#include <algorithm>
#include <array>

namespace stopline::app {

namespace {

bool holdsAllocation() {
    return std::ranges::any_of(
        std::array{"SLURM_JOB_ID", "PBS_JOBID", "LSB_JOBID", "FLUX_JOB_ID", "PE_HOSTFILE"},
        qEnvironmentVariableIsSet);
}

/// The verdict on the shown rank, or on the first one in the past, and the ranks with each other verdict.
QString verdictsText(replay::Uses<replay::RankApi> session, QVector<RankId> past) {
    past.removeIf([session](RankId rank) {
        return !session.ranks().rank(rank).verdict || session.ranks().rank(rank).build != 0;
    });
    if (past.isEmpty()) {
        return {};
    }
    const RankId first = past.takeAt(std::max<qsizetype>(past.indexOf(session.ranks().shownRank()), 0));
    const replay::Verdict verdict = *session.ranks().rank(first).verdict;
    QString sentence = replay::verdictText(verdict).toHtmlEscaped();
    if (verdict.state == replay::Verdict::State::Differs) {
        sentence = QStringLiteral("<b>%1</b>").arg(sentence);
    }
    QString text = PastBanner::tr("<br><b>Rank %1</b> %2.").arg(rankText(first), sentence);
    std::map<QString, QVector<RankId>> others;
    for (const RankId rank : std::as_const(past)) {
        others[replay::verdictWord(*session.ranks().rank(rank).verdict)] << rank;
    }
    for (const auto& [word, ranks] : others) {
        text += QStringLiteral(" %1%2: %3.")
                    .arg(word.front().toUpper(), word.mid(1), replay::rankListText(ranks));
    }
    return text;
}

/// The verification has found a difference, or something that can cause one, such as a data race.
bool hasDoubtfulVerdict(PastBanner::Access session, RankId rank) {
    const auto verdict = session.ranks().rank(rank).verdict;
    if (!verdict) {
        return false;
    }
    return verdict->state == replay::Verdict::State::Differs ||
           (session.trust() != nullptr && session.trust()->ofVerdict(rank, *verdict).isDoubtful());
}

/// Of the shown rank, or of the first one that is in a debug build.
QString debugBuildText(PastBanner::Access session, QVector<RankId> ranks) {
    ranks.removeIf([session](RankId rank) { return session.ranks().rank(rank).build == 0; });
    if (ranks.isEmpty()) {
        return {};
    }
    const replay::DebugBuildApi& build = session.memory().debugBuild();
    const RankId rank = ranks.takeAt(std::max<qsizetype>(ranks.indexOf(session.ranks().shownRank()), 0));
    QString text = PastBanner::tr("<br><b>Rank %1 is recomputed in the debug build, %2.</b>")
                       .arg(rankText(rank), build.nameShown(rank).toHtmlEscaped());
    if (const QString rounding = replay::deviationText(build.resultOf(rank)); !rounding.isEmpty()) {
        text += QStringLiteral(" %1%2.").arg(rounding.front().toUpper(), rounding.mid(1).toHtmlEscaped());
    }
    return ranks.isEmpty()
               ? text
               : text + PastBanner::tr(" Also in a debug build: %1.").arg(replay::rankListText(ranks));
}

/// Empty if all ranks in the past may be in the step of the shown one.
QString otherStepsText(PastBanner::Access session, RankId shown, replay::StepNumber step) {
    constexpr std::size_t kMostSteps = 2;
    std::map<QString, QVector<RankId>> others;
    for (int number = 0; number < session.ranks().rankCount(); ++number) {
        const replay::RankView view = session.ranks().rank(RankId(number));
        const replay::StepSpan own = session.timeSteps().stepsOf(view);
        if (view.past && view.rank != shown && (step < own.first || step > own.last)) {
            others[replay::stepSpanText(own)] << view.rank;
        }
    }
    QString text = others.empty() ? QString() : PastBanner::tr(" on rank %1").arg(rankText(shown));
    for (const auto& [own, ranks] : others) {
        if (!own.isEmpty() && others.size() <= kMostSteps) {
            text += PastBanner::tr(", %1 on %2").arg(own, replay::rankListText(ranks));
        }
    }
    return text;
}

} // namespace

PastBanner::PastBanner(Access session, const Look* look, Actions* actions, QWidget* parent)
    : Banner(QColor::fromRgb(kPastTint), parent), m_session(session), m_text(new QLabel(this)),
      m_jobsBuild(new QToolButton(this)), m_exact(new QToolButton(this)), m_present(new QToolButton(this)),
      m_release(new QToolButton(this)), m_look(look) {
    m_keep->setDefaultAction(actions->keepGood);
    // A second click on "Return to the present" must not hit another button.
    QSizePolicy keepsRoom = m_present->sizePolicy();
    keepsRoom.setRetainSizeWhenHidden(true);
    m_present->setSizePolicy(keepsRoom);
    setObjectName(QStringLiteral("pastBanner"));
    m_present->setDefaultAction(actions->present);
    m_present->setToolButtonStyle(Qt::ToolButtonTextBesideIcon);
    m_exact->setText(tr("Nearest exact place"));
    m_exact->setToolTip(tr("Take each rank that may differ to its nearest checkpoint of the live run"));
    connect(m_exact, &QToolButton::clicked, this,
            [actions] { actions->commands()->start(QStringLiteral("go exact")); });
    m_jobsBuild->setText(tr("Leave debug build"));
    m_jobsBuild->setToolTip(tr("Show this rank at its last MPI call in the job's own program"));
    connect(m_jobsBuild, &QToolButton::clicked, this,
            [actions] { actions->commands()->start(QStringLiteral("debug-build off")); });
    m_release->setText(tr("Release"));
    m_release->setToolTip(
        tr("Discard the checkpoints and let the launcher exit. Going back then re-executes the job."));
    connect(m_release, &QToolButton::clicked, this,
            [actions] { actions->commands()->start(QStringLiteral("kill")); });
    m_text->setWordWrap(true);
    auto* row = new QHBoxLayout(this);
    row->setContentsMargins(12, 2, 4, 2);
    row->addWidget(m_text, 1);
    for (QToolButton* button : {m_jobsBuild, m_exact, m_release, m_keep, m_present}) {
        row->addWidget(button);
    }

    auto* due = new QTimer(this); // many ranks change at once
    due->setSingleShot(true);
    connect(due, &QTimer::timeout, this, &PastBanner::refresh);
    connect(&session.timeSteps(), &replay::TimeSteps::changed, due, qOverload<>(&QTimer::start));
    connect(look, &Look::stackChanged, due, qOverload<>(&QTimer::start));
    connect(session.events(), &replay::SessionEvents::historyChanged, due, qOverload<>(&QTimer::start));
    connect(session.events(), &replay::SessionEvents::verbsChanged, due, qOverload<>(&QTimer::start));
    connect(session.events(), &replay::SessionEvents::focusChanged, due, qOverload<>(&QTimer::start));
    connect(session.events(), &replay::SessionEvents::findingsChanged, due, qOverload<>(&QTimer::start));
    refresh();
}

QString PastBanner::momentText() const {
    const replay::RankView view = m_session.ranks().rank(m_look->rank());
    const replay::TimeSteps& steps = m_session.timeSteps();
    const std::optional<replay::StepNumber> step = steps.stepOf(view);
    QString text;
    if (step && view.past) {
        const bool isCounted = steps.chosen(view.rank)->countsFromLateStart();
        text = (isCounted ? tr(", %1 (counted from the start of the history)") : tr(", %1"))
                   .arg(steps.text(view.rank, step)) +
               otherStepsText(m_session, view.rank, *step);
    }
    for (const replay::UserBookmark& one : m_session.saving().bookmarks()) {
        if (one.shown == view.rank && one.where == replay::lineText(view.location) &&
            one.targets.at(std::size_t(view.rank.value())).place == view.place) {
            text += tr(", bookmark %1").arg(one.name.toHtmlEscaped());
        }
    }
    return text;
}

void PastBanner::refresh() {
    QVector<RankId> past;
    QVector<RankId> differing;
    bool inexact = false;
    for (int i = 0; i < m_session.ranks().rankCount(); ++i) {
        if (!m_session.ranks().brief(RankId(i)).past) {
            continue;
        }
        const replay::RankView view = m_session.ranks().rank(RankId(i));
        past << RankId(i);
        inexact = inexact || (replay::mayDiffer(view) && view.build == 0);
        if (!view.difference.isEmpty()) {
            differing << RankId(i);
        }
    }
    const bool retired = m_session.ranks().retired();
    setMinor(past.isEmpty());
    setVisible(!past.isEmpty() || retired);
    m_exact->setVisible(inexact);
    m_jobsBuild->setVisible(!past.isEmpty() &&
                            m_session.ranks().rank(m_session.ranks().shownRank()).build != 0);
    m_release->setVisible(retired && past.isEmpty() && holdsAllocation());
    m_keep->setVisible(past.isEmpty());
    m_present->setVisible(!past.isEmpty());
    QString text = past.isEmpty()
                       ? tr("<b>The program has exited.</b> You can still go back. ")
                       : tr("<b>In the past: %1%2.</b> ").arg(replay::rankListText(past), momentText());
    if (retired && holdsAllocation()) {
        text += tr("The checkpoints hold the job's allocation.");
    } else if (!retired && !m_session.ranks().alone()) {
        text += tr("The live job waits.");
    }
    text += debugBuildText(m_session, past);
    m_text->setToolTip(text + verdictsText(m_session, past));
    past.removeIf([this](RankId rank) { return !hasDoubtfulVerdict(m_session, rank); });
    text += verdictsText(m_session, past);
    if (!differing.isEmpty()) {
        const RankId rank =
            differing.takeAt(std::max<qsizetype>(differing.indexOf(m_session.ranks().shownRank()), 0));
        text +=
            tr("<br><b>Rank %1</b> %2.")
                .arg(rankText(rank), replay::differenceText(m_session.ranks().rank(rank)).toHtmlEscaped());
        text += differing.isEmpty() ? QString() : tr(" So may %1.").arg(replay::rankListText(differing));
    }
    m_text->setText(text);
}

} // namespace stopline::app

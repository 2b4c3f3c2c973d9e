#include "replay/debugger/session/stops/early_exits.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/stops/rank_views.h"
#include "replay/model/describe/words.h"

#include <QString>
#include <QStringList>
#include <QTimer>
#include <QVector>

#include <algorithm>
#include <map>
#include <utility>

namespace stopline::replay {

namespace {

constexpr int kTogetherMs = 300; ///< exits within this time are reported together

} // namespace

EarlyExits::EarlyExits(Core& core, const RankViews& views)
    : m_ranks(core.ranks), m_notices(core.notices), m_views(views), m_job(core.job) {}

bool EarlyExits::bringsDown(const RankProcess* rank) const {
    if (!stoppedByFailure(rank->view())) {
        return false;
    }
    return rank->view().why != StopWhy::ExitNoFinalize ||
           std::none_of(m_job->leaving.begin(), m_job->leaving.end(), [&](int number) {
               const RankProcess* other = m_ranks.current(RankId(number));
               return other != nullptr && other != rank && !other->stopped();
           });
}

void EarlyExits::onLeaving(const RankProcess* rank) {
    const bool first = m_job->leaving.empty();
    m_job->leaving.insert(int(rank->rank().value()));
    if (first && m_ranks.count() > 1) {
        m_notices.say(
            Severity::Info,
            QStringLiteral("Rank %1 %2; the others have been paused.")
                .arg(rankText(rank->rank()), rank->view().detail),
            QStringLiteral(
                "Continue lets it exit. Without Stopline, mpirun would then end the job; here the other "
                "ranks stay."));
    }
}

void EarlyExits::onLeft(const RankProcess* rank) {
    if (m_job->leaving.count(int(rank->rank().value())) == 0 || rank->view().exitSignal != 0) {
        return;
    }
    m_job->leftNow.insert(int(rank->rank().value()));
    const bool moreFollow = std::ranges::any_of(m_job->leaving, [&](int number) {
        const RankPhase phase = m_views.view(RankId(number)).phase;
        return phase == RankPhase::Running || phase == RankPhase::Stopped;
    });
    if (!moreFollow) {
        sayLeft(); // a restart or the end of a script would lose a delayed warning
    } else if (m_job->leftNow.size() == 1) {
        QTimer::singleShot(kTogetherMs, this, [this] { sayLeft(); });
    }
}

void EarlyExits::sayLeft() {
    std::map<int, QVector<RankId>> byCode;
    for (const int number : std::exchange(m_job->leftNow, {})) {
        byCode[m_views.view(RankId(number)).exitCode] << RankId(number);
    }
    QStringList parts;
    for (const auto& [code, who] : byCode) {
        parts << QStringLiteral("%1 exited with code %2").arg(rankListText(who)).arg(code);
    }
    if (parts.isEmpty()) {
        return;
    }
    QString text = parts.join(QStringLiteral(", ")) + QStringLiteral(" without MPI_Finalize.");
    text[0] = text[0].toUpper();
    const bool others = m_ranks.anyoneLives();
    m_notices.say(
        Severity::Warning, text,
        others ? QStringLiteral("Without Stopline, mpirun would have ended the job. The other ranks stay "
                                "for inspection, and hang if they wait for an exited rank. Kill ends the "
                                "job, and Restart starts it again.")
               : QString());
}

} // namespace stopline::replay

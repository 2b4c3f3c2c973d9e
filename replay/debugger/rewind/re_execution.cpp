#include "replay/debugger/rewind/re_execution.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/diagnostics/debug_log.h"
#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/rewind/cuts.h"
#include "replay/model/describe/words.h"

#include <QPointer>

#include <cstdint>

namespace stopline::replay {

QString ReExecution::whyNot(const RewindRequest& request) const {
    for (const LoneRank& one : m_ranks.loneRanks()) {
        if (request.to.at(std::size_t(one.rank.value())).place.event < one.start) {
            return tr("rank %1 is restored at event %2, and reaches earlier places only from there (use "
                      "Replay run first)")
                .arg(rankText(one.rank))
                .arg(one.start.value());
        }
    }
    return m_services.mayRestart() || canContinue(request) ? QString() : m_services.whyNoRestart();
}

void ReExecution::start(const RewindRequest& request) {
    if (std::ranges::any_of(request.to, isInDebugBuild)) { // its addresses mean nothing in a live process
        RewindRequest plain = request;
        for (Target& target : plain.to) {
            target = isInDebugBuild(target) ? sameCallIn(0, target) : target;
        }
        start(plain);
        return;
    }
    if (std::ranges::any_of(request.to, &Target::alone) && !canContinue(request)) {
        RewindRequest closed = request;
        for (Target& target : closed.to) {
            target.alone = false;
        }
        closed.to = m_services.close(closed.to);
        start(closed);
        return;
    }
    const bool continues = canContinue(request);
    STOPLINE_LOG("rewind: ", continues ? "the live ranks run forward" : "the job is executed again");
    m_approach = new Approach(m_services.recording(), request.to, this);
    for (int i = 0; m_ranks.alone() && i < std::ssize(request.to); ++i) {
        if (!m_ranks.isLone(RankId(i))) {
            m_approach->leaveOut(RankId(i));
        }
    }
    if (m_ranks.restored() && !continues) {
        m_approach->acceptFailures();
    }
    connect(m_approach, &Approach::progressed, this, &Rewinder::progressed);
    connect(m_approach, &Approach::silent, this, &Rewinder::silent);
    connect(m_approach, &Approach::finished, this,
            [this, to = request.to, lone = m_ranks.loneRanks().size()](RewindOutcome outcome) {
                if (m_ranks.loneRanks().size() <
                    lone) { // one could not be restored, and the others can do without it
                    outcome.retry = m_services.close(to);
                    outcome.text.clear();
                }
                onFinished(outcome);
            });
    emit started();
    if (continues) {
        continueJob(request);
        return;
    }
    m_services.restartJob(request.to);
}

bool ReExecution::canContinue(const RewindRequest& request) const {
    if (!request.allStopped || !m_ranks.alive() || !m_ranks.complete() || m_ranks.inPast()) {
        return false;
    }
    for (std::size_t i = 0; i < request.to.size(); ++i) {
        const RankProcess* rank = m_ranks.live(RankId(std::int32_t(i)));
        // A rank without a process is spawned on the way, or later.
        if (rank != nullptr && !canRunForward(rank->view(), request.from[i], request.to[i])) {
            return false;
        }
    }
    return true;
}

void ReExecution::continueJob(const RewindRequest& request) {
    std::vector<bool> stays;
    for (std::size_t i = 0; i < request.to.size(); ++i) {
        const Target& to = request.to[i];
        const bool findable =
            to.mark.kind == Mark::Kind::Code || to.mark.kind == Mark::Kind::Start || to.mark.endsBesideCall();
        const RankProcess* rank = m_ranks.live(RankId(std::int32_t(i)));
        stays.push_back(rank != nullptr && findable && request.from[i] == to &&
                        rank->view().place == to.place);
    }
    const Countdown cleared([this, stays, approach = QPointer<Approach>(m_approach)] {
        if (approach) {
            approach->continueFrom(m_ranks.processes(), stays);
        }
    });
    for (RankProcess* rank : m_ranks.processes()) {
        cleared.begin();
        m_services.clearBreakpoints(rank, cleared);
    }
    cleared();
}

void ReExecution::onFinished(const RewindOutcome& outcome) {
    STOPLINE_ASSERT(m_approach != nullptr, "an approach finishes once");
    std::exchange(m_approach, nullptr)->deleteLater();
    emit finished(outcome);
}

} // namespace stopline::replay

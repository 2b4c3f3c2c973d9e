#include "replay/analyses/explain/inquest/replay_judge.h"

#include "replay/analyses/explain/inquest/inquest.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

ReplayJudge::ReplayJudge(Inquest& inquest) : m_inquest(inquest) {
    connect(inquest.session.trust, &TrustLedger::used, this, &ReplayJudge::take);
}

void ReplayJudge::take(const Trust& replays) {
    const std::optional<RankView>& failed = m_inquest.ending.failed;
    const bool isOfFailed = !replays.inGoodRun && failed && failed->rank == replays.rank;
    if (isOfFailed && replays.report.has(trust::Sign::RacingAccess)) {
        m_racingAccess = replays;
    }
    if (isOfFailed && replays.report.has(trust::Sign::MissedStop)) {
        m_missedStop = replays;
        m_inquest.sawThreads = m_inquest.sawThreads || replays.report.hasThreads;
    } else if (replays.report.has(trust::Sign::Diverged)) {
        m_diverged = replays;
        m_inquest.sawThreads = m_inquest.sawThreads || replays.report.hasThreads;
    }
}

ReplayJudge::~ReplayJudge() {
    if (m_diverged) {
        dropVerdictsOn(*m_diverged);
    }
    if (m_missedStop) {
        dropVerdictsOn(*m_missedStop);
        blameRace();
    }
}

/// A replay is sound up to the segment in which it diverges. A comparison needs both runs as a whole.
void ReplayJudge::dropVerdictsOn(const Trust& replays) {
    const auto isUnfounded = [&replays](const explain::Step& step) {
        return step.moment && (replays.inGoodRun || (step.rank == replays.rank &&
                                                     step.event.value() >= replays.report.doubt.event));
    };
    const auto dropped = m_inquest.verdicts.remove_if(
        [&](const explain::Verdict& one) { return std::ranges::any_of(one.steps, isUnfounded); });
    if (dropped != 0) {
        m_inquest.note(u"Leads from a failed replay are left out: "_s + replays.text());
    }
}

void ReplayJudge::blameRace() {
    std::list<explain::Verdict>& verdicts = m_inquest.verdicts;
    const QString evidence = u"A replay of rank %1 with the same inputs does not reach the failure."_s.arg(
        rankText(m_missedStop->rank));
    // The searches for data races and memory errors give their steps an access.
    const auto found = std::ranges::find_if(verdicts, [](const explain::Verdict& one) {
        return !one.steps.isEmpty() && one.steps.first().access;
    });
    if (found != verdicts.end() && !m_racingAccess) {
        found->reachesSymptom = true; // the missed failure ties it to the symptom
        found->evidence = evidence;
        verdicts.splice(verdicts.begin(), verdicts, found);
        return;
    }
    const Trust& sign = m_racingAccess ? *m_racingAccess : *m_missedStop;
    const explain::Step step{.role = explain::Step::Role::Cause,
                             .rank = sign.rank,
                             .event = EventIndex(sign.report.doubt.event),
                             .location = m_racingAccess ? sign.location : m_inquest.ending.failed->location,
                             .text = m_racingAccess ? u"the racing access"_s : u"the failure"_s};
    verdicts.push_front(
        {.claim =
             m_racingAccess
                 ? Inquest::sentence(sign.text())
                 : u"The failure depends on something that the log lacks, such as a race or an unset value."_s,
         .steps = {step},
         .evidence = evidence});
}

} // namespace stopline::replay

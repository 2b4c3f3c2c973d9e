#include "replay/analyses/checks/findings/analysis.h"

#include "replay/analyses/checks/findings/evidence/unrecorded_calls.h"
#include "replay/analyses/checks/findings/hangs/deadlocks.h"
#include "replay/analyses/checks/findings/hangs/unbuffered_run.h"
#include "replay/analyses/checks/findings/messages/collective_check.h"
#include "replay/analyses/checks/findings/messages/collective_stacks.h"
#include "replay/analyses/checks/findings/messages/harmful_races.h"
#include "replay/analyses/checks/findings/messages/mismatches.h"
#include "replay/analyses/checks/findings/messages/overflows.h"
#include "replay/analyses/checks/findings/messages/unmatched.h"
#include "replay/analyses/checks/findings/one_sided/one_sided_check.h"
#include "replay/analyses/checks/findings/ranks/failures.h"
#include "replay/analyses/checks/findings/ranks/file_findings.h"
#include "replay/analyses/checks/findings/ranks/lone_worlds.h"
#include "replay/analyses/checks/findings/ranks/rank_problems.h"
#include "replay/analyses/checks/findings/ranks/variable_check.h"
#include "replay/model/recording/loaded_recording.h"

#include <QDeadlineTimer>

namespace stopline::replay {

using namespace Qt::StringLiterals;

class FindingAnalysis::Passes {
  public:
    explicit Passes(Evidence evidence) : m_evidence(std::move(evidence)), m_timeline(m_evidence.timeline) {}

    [[nodiscard]] QStringList unchecked() const {
        UncheckedFeatures all;
        for (const RankScan& scan : m_scans) {
            all.add(scan.unchecked());
        }
        if (!m_races.empty()) {
            all.add(UncheckedFeatures::Races);
        }
        return all.texts();
    }

    [[nodiscard]] int percent() const { return int(100 * m_pass / kPassCount); }
    [[nodiscard]] const FindingList& findings() const { return m_findings; }

    /// Each pass does a little work, and returns true when it has finished.
    void step() {
        constexpr std::array<bool (Passes::*)(), kPassCount> kPasses{
            &Passes::findHungRanks,      &Passes::scanRanks,     &Passes::prepare,  &Passes::compareMessages,
            &Passes::compareCollectives, &Passes::compareStacks, &Passes::simulate, &Passes::examineRaces,
            &Passes::examineWindows,     &Passes::conclude};
        if ((this->*kPasses.at(m_pass))()) {
            ++m_pass;
            m_next = 0;
        }
    }

  private:
    static constexpr std::size_t kPassCount = 10;

    template <typename List, typename Visit>
    bool visitSome(const List& list, Visit visit) {
        constexpr std::size_t kAtOnce = 64;
        for (const std::size_t stop = std::min<std::size_t>(list.size(), m_next + kAtOnce); m_next < stop;
             ++m_next) {
            visit(list[m_next]);
        }
        return m_next >= list.size();
    }

    bool findHungRanks() {
        m_hung = findDeadlock(m_evidence, m_findings).ranks;
        if (m_hung.isEmpty() && m_evidence.timedOut) {
            for (std::int32_t i = 0; i < m_timeline.rankCount(); ++i) {
                if (const MaybeCall last = m_evidence.lastCall(RankId(i));
                    last && !m_evidence.finished(*last)) {
                    m_hung << RankId(i);
                }
            }
        }
        return true;
    }

    bool scanRanks() {
        if (m_next == m_evidence.ranks.size()) {
            return true;
        }
        if (m_next == m_scans.size()) {
            m_results.emplace_back(m_evidence, RankId(std::int32_t(m_next)));
            m_scans.emplace_back(m_evidence, RankId(std::int32_t(m_next)), m_results.back());
        }
        m_next += m_scans.back().advance(m_findings) ? 1 : 0;
        return false;
    }

    bool prepare() {
        m_variables = std::make_unique<VariableCheck>(m_evidence, m_results);
        m_unbuffered = std::make_unique<UnbufferedRun>(m_evidence, m_scans);
        m_oneSided = std::make_unique<OneSidedCheck>(m_evidence, m_results);
        m_races = m_evidence.races != nullptr ? m_evidence.races->races() : std::vector<Race>();
        findUnmatched(m_evidence, m_scans, m_hung, m_findings);
        findRankProblems(m_evidence, m_results, m_findings);
        findOverflows(m_evidence, m_results, m_findings);
        findFileErrors(m_evidence, m_results, m_scans, m_findings);
        findFileOverlaps(m_evidence, m_results, m_findings);
        return true;
    }

    bool compareMessages() {
        return visitSome(m_timeline.messages(), [this](const Message& message) {
            compareMessage(m_evidence, m_results, m_scans, message, m_findings);
            examineFailedReceive(m_evidence, message, m_findings);
            if (!m_races.empty() && message.send) {
                std::uint64_t& largest = m_largestBytesTo[message.receiver];
                largest = std::max(largest, message.bytes);
            }
        });
    }

    /// Once members are out of step, all later collectives of their communicator differ too. Threads that
    /// share a communicator have no order.
    bool compareCollectives() {
        return m_findings.has(FindingKind::ConcurrentCollectives) ||
               visitSome(m_timeline.collectives(), [this](const Collective& collective) {
                   if (!m_outOfStep.contains(collective.commId)) {
                       compareCollective(m_evidence, m_results, collective, m_agreedLists, m_findings);
                   }
                   if (collective.mismatch) {
                       m_outOfStep.insert(collective.commId);
                   }
               });
    }

    bool compareStacks() {
        if (m_hung.isEmpty()) {
            return true;
        }
        const bool done =
            visitSome(m_timeline.collectives(), [this](const Collective& one) { m_stacks.add(one); });
        if (done) {
            m_stacks.report(m_hung, m_findings);
        }
        return done;
    }

    bool simulate() { return !m_outOfStep.empty() || m_unbuffered->advance(m_findings); }

    bool examineRaces() {
        return visitSome(m_races, [this](const Race& race) {
            examineRace(m_evidence, race, m_largestBytesTo[race.call.rank], m_findings);
        });
    }

    bool examineWindows() { return m_oneSided->advance(m_findings); }

    bool conclude() {
        if (!m_variables->finish(std::chrono::milliseconds(2), m_findings)) {
            return false;
        }
        allowForUnrecordedCalls(m_results, m_findings);
        findFailures(m_evidence, m_results, m_findings);
        findLoneWorlds(m_evidence, m_findings);
        for (std::int32_t i = 0; i < m_timeline.rankCount(); ++i) {
            if (const RankId rank(i); m_timeline.firstEvent(rank).value() > 1 || m_timeline.brokenOff(rank)) {
                m_findings
                    .add(FindingKind::Incomplete,
                         m_timeline.isPartial()
                             ? u"The earlier events are not loaded yet, and were not checked."_s
                             : u"Some events are not in the history, and were not checked."_s,
                         {m_evidence.side(rank, EventIndex(0), CodeAddress(0))})
                    .count = 1;
            }
        }
        return true;
    }

    const Evidence m_evidence;
    const Timeline& m_timeline;
    FindingList m_findings;
    std::size_t m_pass = 0;
    std::size_t m_next = 0; ///< within the pass
    std::vector<CheckResults> m_results;
    std::vector<RankScan> m_scans;
    QVector<RankId> m_hung;
    std::vector<Race> m_races;
    std::map<RankId, std::uint64_t> m_largestBytesTo; ///< It is filled only if there are races.
    AgreedLists m_agreedLists;
    std::set<std::uint64_t> m_outOfStep;
    CollectiveStacks m_stacks{m_evidence};
    std::unique_ptr<VariableCheck> m_variables;
    std::unique_ptr<UnbufferedRun> m_unbuffered;
    std::unique_ptr<OneSidedCheck> m_oneSided;
};

FindingAnalysis::FindingAnalysis(Evidence evidence)
    : m_passes(std::make_unique<Passes>(std::move(evidence))) {}

FindingAnalysis::~FindingAnalysis() = default;

bool FindingAnalysis::advance(std::chrono::milliseconds slice) {
    for (const QDeadlineTimer deadline(slice.count(), Qt::PreciseTimer);
         percent() < 100 && !deadline.hasExpired();) {
        m_passes->step();
    }
    return percent() == 100;
}

int FindingAnalysis::percent() const {
    return m_passes->percent();
}

std::vector<Finding> FindingAnalysis::findings() const {
    return m_passes->findings().sorted();
}

QStringList FindingAnalysis::unchecked() const {
    return m_passes->unchecked();
}

std::vector<Finding> findingsOf(LoadedRecording& loaded, QStringList* unchecked) {
    constexpr std::uint64_t kEventsAtOnce = 1U << 20U;
    while (!loaded.recording->findRaces(kEventsAtOnce)) {
    }
    Evidence evidence = evidenceOf(loaded);
    evidence.races = &loaded.recording->races();
    FindingAnalysis analysis(std::move(evidence));
    while (!analysis.advance(std::chrono::seconds(1))) {
    }
    if (unchecked != nullptr) {
        *unchecked = analysis.unchecked();
    }
    return analysis.findings();
}

} // namespace stopline::replay

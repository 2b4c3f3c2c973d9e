#include "replay/analyses/checks/findings/one_sided/one_sided_check.h"

#include "replay/analyses/checks/findings/messages/mismatches.h"
#include "replay/analyses/checks/findings/one_sided/rma_epochs.h"
#include "replay/analyses/checks/findings/one_sided/rma_walk.h"
#include "replay/analyses/checks/findings/one_sided/watched_accesses.h"

namespace stopline::replay {

OneSidedCheck::OneSidedCheck(const Evidence& evidence, const std::vector<CheckResults>& results)
    : m_evidence(evidence), m_results(results), m_startsLate(evidence.timeline.startsLate().has_value()) {}

OneSidedCheck::~OneSidedCheck() = default;

void OneSidedCheck::checkEpochs(FindingList& findings) {
    constexpr std::uint32_t kCallsAtOnce = 1024;
    const Timeline& timeline = m_evidence.timeline;
    const RankId rank = m_next.rank;
    if (m_next.call.value() == 0) {
        m_epochs = std::make_unique<RmaEpochs>(m_evidence);
        findWatchedAccesses(m_evidence, m_results[std::size_t(rank.value())], findings);
    }
    // The epochs of a history without its start are not known.
    const std::uint32_t count = m_startsLate ? 0 : timeline.callCount(rank);
    const std::uint32_t stop = std::min(count, m_next.call.value() + kCallsAtOnce);
    for (std::uint32_t i = m_next.call.value(); i < stop; ++i) {
        const CallRef call{rank, CallIndex(i)};
        m_epochs->examine(call, findings);
        if (const trace::CallClass kind = m_epochs->details().classOf(call);
            kind == trace::CallClass::Rma || kind == trace::CallClass::RmaRequest) {
            compareTransfer(m_evidence, m_results[std::size_t(rank.value())], call, findings);
        }
    }
    m_next = stop < count ? CallRef{rank, CallIndex(stop)} : CallRef{RankId(rank.value() + 1), CallIndex(0)};
}

bool OneSidedCheck::advance(FindingList& findings) {
    if (m_next.rank.value() < std::ssize(m_results)) {
        checkEpochs(findings);
        return false;
    }
    if (m_evidence.timeline.transferCount() == 0) {
        return true;
    }
    if (!m_walk) {
        m_walk = std::make_unique<RmaWalk>(m_evidence, m_results, false);
    }
    return m_walk->advance(findings);
}

std::vector<WatchPlan> planWatches(const Evidence& evidence) {
    std::vector<CheckResults> results;
    results.reserve(evidence.ranks.size());
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        results.emplace_back(evidence, RankId(i));
    }
    RmaWalk walk(evidence, results, true);
    for (FindingList unused; !walk.advance(unused);) {
    }
    std::vector<WatchPlan> plans;
    std::ranges::transform(results, std::back_inserter(plans),
                           [&walk](const CheckResults& rank) { return walk.planOf(rank); });
    return plans;
}

} // namespace stopline::replay

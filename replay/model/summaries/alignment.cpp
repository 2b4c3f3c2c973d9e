#include "replay/model/summaries/alignment.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/model/summaries/call_matching.h"
#include "replay/model/summaries/loop_finder.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// The first and the last step at which a rank at the moment may be.
std::pair<std::uint64_t, std::uint64_t> stepsOf(std::uint64_t call, Moment::Side side) {
    using enum Moment::Side;
    std::uint64_t first = 2 * call;
    if (side != Before) {
        first += side == NextIteration ? 2 : 1;
    }
    return {first, side == Between ? first + 1 : first};
}

} // namespace

Alignment::Alignment(const Timeline& timeline, const Moment& moment)
    : m_timeline(&timeline), m_moment(moment), m_reader(timeline, moment.call.rank),
      m_partners(std::size_t(timeline.rankCount())), m_back{&Partner::last, m_partners.size()},
      m_forward{&Partner::next, m_partners.size()}, m_first(moment.call.call.value() + 1) {}

bool Alignment::advance(Deadline deadline) {
    constexpr int kStepsPerCheck = 1024;
    do {
        for (int i = 0; i < kStepsPerCheck; ++i) {
            if (!step()) {
                return true;
            }
            if (m_partner > 0 && m_partnerSites.empty() && m_distance == 0 && deadline.passed()) {
                return false; // a match takes longer than other steps
            }
        }
    } while (!deadline.passed());
    return false;
}

/// False if nothing is left to do.
bool Alignment::step() {
    if (!m_walkedBack) {
        m_ownSites.push_back(visitOwn(--m_first, m_back));
        if (m_first == 0 || m_back.unmet == 0) {
            std::ranges::reverse(m_ownSites);
            m_walkedBack = true;
        }
        return true;
    }
    if (const auto next = std::uint32_t(m_first + m_ownSites.size());
        !m_partnerReader && m_forward.unmet > 0 && next < m_timeline->callCount(m_moment.call.rank)) {
        m_ownSites.push_back(visitOwn(next, m_forward));
        return true;
    }
    if (m_partner == m_partners.size()) {
        return walkMessages();
    }
    const RankId rank{std::int32_t(m_partner)};
    Partner& partner = m_partners[m_partner];
    if (m_partnerSites.empty()) {
        m_partnerReader.emplace(*m_timeline, rank);
    }
    const auto call = std::uint32_t(partner.last.value_or(Meeting{}).other + m_partnerSites.size());
    if (call < (partner.next ? partner.next->other : m_timeline->callCount(rank))) {
        m_partnerSites.push_back(siteNumber(m_partnerReader->details(call)));
    } else {
        match(partner);
        m_awaitingMessage += partner.awaitsMessage ? 1 : 0;
        m_partnerSites.clear();
        ++m_partner;
    }
    return true;
}

std::uint32_t Alignment::siteNumber(const trace::EventDetails& begin) {
    // In a recorded job, each rank has its code at other addresses, but at the same offsets in its pages.
    constexpr std::uint64_t kPageBytes = 4096;
    const std::uint64_t key = mixHash(begin.site.value() % kPageBytes, std::uint64_t(begin.function));
    return m_siteNumbers.try_emplace(key, std::uint32_t(m_siteNumbers.size())).first->second;
}

std::uint32_t Alignment::visitOwn(std::uint32_t call, Walk& walk) {
    const trace::EventDetails& begin = m_reader.details(call);
    const bool mayMeet = begin.sendPeer == kNoPeer && begin.recvPeer == kNoPeer && begin.requests.empty();
    const auto index =
        mayMeet ? m_timeline->collectiveOf({m_moment.call.rank, CallIndex{call}}) : std::nullopt;
    if (index) {
        const Collective collective = m_timeline->collectives()[index->value()];
        bool allArrived = true;
        const bool known = walk.communicators.contains(collective.commId);
        for (std::size_t i = 0; !known && i < collective.arrived.size(); ++i) {
            const MaybeCall theirs = collective.arrived[i];
            allArrived = allArrived && theirs.has_value();
            if (!theirs || std::size_t(theirs->rank.value()) >= m_partners.size()) {
                continue;
            }
            if (auto& meeting = m_partners[std::size_t(theirs->rank.value())].*walk.meeting; !meeting) {
                meeting = Meeting{call, theirs->call.value()};
                --walk.unmet;
            }
        }
        if (allArrived) {
            walk.communicators.insert(collective.commId);
        }
    }
    return siteNumber(begin);
}

void Alignment::match(Partner& partner) const {
    const RankId rank{std::int32_t(m_partner)};
    const bool lacksStart =
        std::max(m_timeline->firstEvent(rank), m_timeline->firstEvent(m_moment.call.rank)).value() > 1;
    if (m_partnerSites.empty() || (!partner.last && lacksStart)) {
        partner.latest = UINT64_MAX;
        return;
    }
    const Meeting last = partner.last.value_or(Meeting{});
    const std::size_t end = partner.next ? partner.next->own - m_first : m_ownSites.size();
    const std::uint32_t call = m_moment.call.call.value();
    const CallMatch found = matchCall(SiteSequence(m_ownSites).first(end).subspan(last.own - m_first),
                                      call - last.own, m_partnerSites, partner.next.has_value());
    Moment::Side side = Moment::Side::After;
    if (found.sameSite) {
        side = m_moment.side;
    } else if (repeats(m_moment.call.rank, last.own + found.ownAnchor, call)) {
        side = Moment::Side::NextIteration;
    }
    std::tie(partner.earliest, partner.latest) = stepsOf(last.other + found.call, side);
    partner.step = partner.earliest;
    if (found.first != found.last) {
        partner.earliest = std::min(partner.step, 2 * (last.other + found.first) + 1);
        partner.latest = std::max(partner.latest, 2 * (last.other + found.last));
    }
    partner.awaitsMessage = !found.sameSite && found.first == 0 && found.last == m_partnerSites.size();
}

/// Reads the next own call on each side of the moment. Returns false if nothing is left to do.
bool Alignment::walkMessages() {
    const std::uint32_t next = m_moment.call.call.value() + (m_moment.side == Moment::Side::Before ? 0 : 1);
    const bool hasLater = next + m_distance < m_first + m_ownSites.size();
    const bool hasEarlier = next > m_first + m_distance;
    if (m_awaitingMessage == 0 || (!hasLater && !hasEarlier)) {
        return false;
    }
    // The moment's own call is nearer than its neighbour on the other side.
    if (hasLater && m_moment.side == Moment::Side::Before) {
        placeByMessagesOf(next + m_distance, false);
    }
    if (hasEarlier) {
        placeByMessagesOf(next - 1 - m_distance, true);
    }
    if (hasLater && m_moment.side != Moment::Side::Before) {
        placeByMessagesOf(next + m_distance, false);
    }
    ++m_distance;
    return true;
}

/// A partner stands after its end of the message if the own call `isDone`, and otherwise before it.
void Alignment::placeByMessagesOf(std::uint32_t call, bool isDone) {
    const RankId own = m_moment.call.rank;
    for (const MessageIndex index : m_timeline->messagesOf({own, CallIndex{call}})) {
        const Message message = m_timeline->messages()[index.value()];
        const MaybeCall receive = isDone && message.done ? message.done : message.post;
        const MaybeCall theirs = message.sender == own ? receive : message.send;
        if (!theirs || std::size_t(theirs->rank.value()) >= m_partners.size()) {
            continue;
        }
        Partner& partner = m_partners[std::size_t(theirs->rank.value())];
        const bool isBetweenMeetings =
            call >= partner.last.value_or(Meeting{}).own && (!partner.next || call < partner.next->own);
        if (partner.awaitsMessage && isBetweenMeetings) {
            const Step step = 2 * Step{theirs->call.value()} + (isDone ? 1 : 0);
            partner.step = std::clamp(step, partner.earliest, partner.latest);
            partner.awaitsMessage = false;
            --m_awaitingMessage;
        }
    }
}

bool Alignment::repeats(RankId rank, std::uint64_t firstCall, std::uint64_t lastCall) const {
    constexpr std::size_t kMostSites = 2048;
    if (lastCall - firstCall >= kMostSites) {
        return true;
    }
    // Details are numbered in the order of their first use.
    std::unordered_map<std::uint64_t, std::size_t> firstUse;
    const std::size_t known = std::min(2 * kMostSites, m_timeline->detailsCount(rank));
    std::size_t read = 0;
    std::optional<std::size_t> previous;
    for (std::uint64_t call = firstCall; call <= lastCall; ++call) {
        const DetailsId id = m_timeline->call({rank, CallIndex{std::uint32_t(call)}}).beginDetails;
        const std::uint64_t site = siteKey(*m_timeline->sharedDetails(rank, id));
        for (; read < known && !firstUse.contains(site); ++read) {
            firstUse.try_emplace(siteKey(*m_timeline->sharedDetails(rank, DetailsId{std::uint32_t(read)})),
                                 read);
        }
        const std::size_t use = firstUse.try_emplace(site, known + call).first->second;
        if (previous >= use) {
            return true;
        }
        previous = use;
    }
    return false;
}

Place Alignment::placeAt(RankId rank, Step step) const {
    const std::uint64_t calls = m_timeline->callCount(rank);
    step = std::min(step, 2 * calls - 1);
    return calls == 0 ? Place{}
                      : m_timeline->placeOf({{rank, CallIndex{std::uint32_t(step / 2)}}, step % 2 == 1});
}

bool Alignment::isDecided() const {
    if (!m_timeline->isPartial()) {
        return true;
    }
    if (m_back.unmet != 0) {
        return false;
    }
    bool usesMessages = false;
    for (std::size_t rank = 0; rank < m_partners.size(); ++rank) {
        const RankId id{std::int32_t(rank)};
        if (placeAt(id, m_partners[rank].step) < m_timeline->reachableFrom(id)) {
            return false;
        }
        usesMessages = usesMessages || m_partners[rank].earliest != m_partners[rank].latest;
    }
    std::vector<CallRef> ownCalls;
    for (std::uint32_t call = m_first; call < m_first + m_ownSites.size(); ++call) {
        ownCalls.push_back({m_moment.call.rank, CallIndex{call}});
        const std::optional<CollectiveIndex> collective = m_timeline->collectiveOf(ownCalls.back());
        if (collective && m_timeline->collectives()[collective->value()].early) {
            return false;
        }
    }
    return !usesMessages || m_timeline->decidesWaits(ownCalls);
}

Line Alignment::nearestCut() const {
    STOPLINE_ASSERT(m_partner == m_partners.size(), "an alignment is complete before it is used");
    const Point point{m_moment.call, m_moment.side != Moment::Side::Before};
    const Cut past = m_timeline->pastFrontier(point).cut;
    Cut cut = m_timeline->futureFrontier(point).cut;
    for (std::size_t rank = 0; rank < std::min(cut.size(), m_partners.size()); ++rank) {
        const RankId id{std::int32_t(rank)};
        const Place wanted = std::max(placeAt(id, m_partners[rank].step), m_timeline->reachableFrom(id));
        cut[rank] = std::max(past[rank], std::min(cut[rank], wanted));
    }
    return m_timeline->closeDown(cut); // never below the past frontier, which is closed
}

bool Alignment::isLevel(const Moment& other) const {
    STOPLINE_ASSERT(m_partner == m_partners.size(), "an alignment is complete before it is used");
    const auto [first, last] = stepsOf(other.call.call.value(), other.side);
    const Step step = m_partners.at(std::size_t(other.call.rank.value())).step;
    return first <= step + (m_moment.side == Moment::Side::Between ? 1 : 0) && step <= last;
}

int Alignment::iterationOrder(const Moment& other) const {
    STOPLINE_ASSERT(m_partner == m_partners.size(), "an alignment is complete before it is used");
    const RankId rank = other.call.rank;
    const Partner& partner = m_partners.at(std::size_t(rank.value()));
    const auto [first, last] = stepsOf(other.call.call.value(), other.side);
    if (last >= partner.earliest && first <= partner.latest) {
        return 0;
    }
    const bool behind = last < partner.earliest;
    const std::uint64_t from = (behind ? last : partner.latest) / 2;
    const std::uint64_t to = (behind ? partner.earliest : first) / 2;
    if (to < m_timeline->callCount(rank)) {
        if (!repeats(rank, from, to)) {
            return 0;
        }
        return behind ? -1 : 1;
    }
    if (!behind) {
        return 1; // only the start of a new iteration lies beyond its calls
    }
    // The rank has not made these calls yet, so those of the moment's rank stand in for them.
    const std::uint64_t own = m_moment.call.call.value();
    return m_moment.side == Moment::Side::NextIteration ||
                   repeats(m_moment.call.rank, own - std::min(own, to - from), own)
               ? -1
               : 0;
}

} // namespace stopline::replay

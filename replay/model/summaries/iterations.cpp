#include "replay/model/summaries/iterations.h"

#include <algorithm>
#include <utility>

namespace stopline::replay {

namespace {

std::uint64_t peersKey(const trace::EventDetails& call) {
    return mixHash(mixHash(call.comm.value(), std::uint32_t(call.root)),
                   mixHash(std::uint32_t(call.sendPeer), std::uint32_t(call.recvPeer)));
}

std::uint64_t tagsKey(const trace::EventDetails& call) {
    return mixHash(std::uint32_t(call.sendTag), std::uint32_t(call.recvTag));
}

std::uint64_t sizesKey(const trace::EventDetails& call) {
    return mixHash(call.sendBytes, call.recvBytes);
}

} // namespace

Iterations::Iterations(const Timeline& timeline, RankId rank, const Loop& loop)
    : m_timeline(&timeline), m_rank(rank), m_loop(loop), m_reader(timeline, rank),
      m_end(
          std::min(timeline.callCount(rank), loop.lastCall + (loop.tail > 0 ? loop.lastPiece : loop.length))),
      m_split(loop.firstCall) {
    if (loop.tail > 0) {
        m_due.push_back(loop.firstCall);
    }
    for (const auto key : {siteKey, peersKey, tagsKey, sizesKey}) {
        m_aspects.push_back({key, m_reader, loop.typicalCall});
    }
}

Iterations::Iterations(const Timeline& timeline, RankId rank, std::span<const std::uint32_t> starts,
                       std::uint32_t end, std::vector<std::int64_t> labels)
    : m_timeline(&timeline), m_rank(rank), m_loop{.firstCall = starts.front(),
                                                  .lastCall = starts.back(),
                                                  .iterations = std::uint32_t(starts.size()),
                                                  .varies = true},
      m_reader(timeline, rank), m_end(end), m_split(end), m_labels(std::move(labels)) {
    for (const std::uint32_t call : starts) {
        m_starts.push_back(call);
    }
}

bool Iterations::advance(Deadline deadline) {
    constexpr int kCallsPerCheck = 4096;
    do {
        for (int i = 0; i < kCallsPerCheck; ++i) {
            if (m_split <= m_loop.lastCall) {
                split(m_split++);
            } else if (m_compared < count() && !m_loop.varies) {
                compareNext();
            } else {
                return true;
            }
        }
        for (auto* array : {&m_starts, &m_differing, &m_differingCalls}) {
            array->compact();
        }
    } while (!deadline.passed());
    return false;
}

void Iterations::split(std::uint32_t call) {
    const trace::EventDetails& details = m_reader.details(call);
    if (siteKey(details) == m_loop.site) {
        if (!m_lastAtSite || call - *m_lastAtSite > m_loop.pause) {
            m_due.push_back(call + m_loop.tail);
        }
        m_lastAtSite = call;
    }
    if (!m_due.empty() && m_due.front() == call) {
        m_due.pop_front();
        beginIteration(call);
    }
    for (Aspect& aspect : std::span(m_aspects).subspan(1)) {
        aspect.hash = mixHash(aspect.hash, aspect.of(details));
    }
    if (call == m_loop.lastCall) {
        std::erase_if(m_aspects, [this](const Aspect& aspect) {
            return aspect.of != siteKey && aspect.vote.lead <= m_votes / 2;
        });
    }
}

void Iterations::beginIteration(std::uint32_t call) {
    const bool votes = count() > 0 && call - start(count()) == m_loop.length;
    m_votes += votes ? 1 : 0;
    for (Aspect& aspect : std::span(m_aspects).subspan(1)) {
        if (votes && aspect.vote.add(aspect.hash)) {
            aspect.reference = call - m_loop.length;
        }
        aspect.hash = 0;
    }
    m_starts.push_back(call);
}

void Iterations::compareNext() {
    if (m_offset == 0) {
        m_current = calls(m_compared + 1);
    }
    const std::uint32_t length = m_current.end - m_current.first;
    std::optional<std::size_t> differing;
    if (m_offset < std::min(length, m_loop.length)) {
        const std::uint32_t call = m_current.first + m_offset;
        for (std::size_t i = 0; i < m_aspects.size() && !differing; ++i) {
            Aspect& aspect = m_aspects[i];
            const std::uint32_t usual = aspect.reference + m_offset;
            if (m_reader.id(call) != aspect.reader.id(usual) &&
                aspect.of(m_reader.details(call)) != aspect.of(aspect.reader.details(usual))) {
                differing = i;
            }
        }
        if (!differing) {
            ++m_offset;
            return;
        }
    } else if (length != m_loop.length && m_compared + 1 < count()) { // the last one may be in progress
        differing = 0;
    }
    ++m_compared;
    if (differing) {
        m_differing.push_back(m_compared);
        m_differingCalls.push_back(m_offset * m_aspects.size() + *differing);
    }
    m_offset = 0;
}

RunRange::Calls Iterations::calls(std::uint32_t number) const {
    return {start(number), number < count() ? start(number + 1) : m_end};
}

std::int64_t Iterations::label(std::uint32_t number) const {
    if (m_labels.empty()) {
        return number;
    }
    const std::uint32_t nearest = std::clamp(number, 1U, count());
    return m_labels[nearest - 1] + number - nearest;
}

std::pair<EventIndex, EventIndex> Iterations::bounds(std::uint32_t number) const {
    const RunRange::Calls span = calls(number);
    const EventIndex first = beginEvent(*m_timeline, {m_rank, CallIndex{span.first}});
    if (number < count()) {
        return {first, beginEvent(*m_timeline, {m_rank, CallIndex{span.end}})};
    }
    const Call last = m_timeline->call({m_rank, CallIndex{span.end - 1}});
    return {first, std::max(last.begin, last.end)};
}

std::uint32_t Iterations::numberAt(std::uint32_t call) const {
    return bisect(0U, count(), [&](std::uint32_t i) { return m_starts[i] <= call; });
}

std::optional<std::uint32_t> Iterations::nextDiffering(std::uint32_t after) const {
    const std::uint32_t at =
        bisect(0U, differingCount(), [&](std::uint32_t i) { return m_differing[i] <= after; });
    return at < differingCount() ? std::optional(std::uint32_t(m_differing[at])) : std::nullopt;
}

std::optional<IterationDifference> Iterations::difference(std::uint32_t number) const {
    const std::uint32_t at =
        bisect(0U, differingCount(), [&](std::uint32_t i) { return m_differing[i] < number; });
    if (at == differingCount() || m_differing[at] != number) {
        return std::nullopt;
    }
    const auto offset = std::uint32_t(m_differingCalls[at] / m_aspects.size());
    const Aspect& aspect = m_aspects[m_differingCalls[at] % m_aspects.size()];
    return IterationDifference{{m_rank, CallIndex{start(number) + offset}},
                               {m_rank, CallIndex{aspect.reference + offset}}};
}

} // namespace stopline::replay

#include "viewer/model/rank_kinds.h"

#include <QHashFunctions>

#include <algorithm>
#include <unordered_map>
#include <utility>

namespace stopline::viewer {

namespace {

/// A closer comparison is used only if it gives at most this many kinds.
constexpr std::size_t kMostKinds = 10;

/// Ranks may load their code at different pages, so only the offset of a call site in its page is compared.
std::size_t hashOfEvent(std::size_t seed, const trace::EventDetails& event) {
    constexpr std::uint64_t kPageBytes = 4096;
    return qHashMulti(seed, int(event.kind), int(event.function), quint64(event.site.value() % kPageBytes));
}

/// A rank must not look odd because its earlier calls are not loaded, or were dropped.
std::uint32_t comparableCalls(const replay::Timeline& timeline, std::span<const RowState> rows) {
    std::uint64_t calls = kComparedCalls;
    for (int rank = 0; rank < std::ssize(rows); ++rank) {
        if (const std::optional<EventIndex> event = comparedEvent(timeline, rows, rank)) {
            const std::uint64_t first = timeline.firstEvent(RankId{rank}).value();
            calls = first == 1 ? calls : std::min(calls, (event->value() + 1 - first) / 2);
        }
    }
    return std::uint32_t(std::max<std::uint64_t>(calls, 1));
}

} // namespace

std::optional<EventIndex> comparedEvent(const replay::Timeline& timeline, std::span<const RowState> rows,
                                        int rank) {
    const RowState& row = rows[std::size_t(rank)];
    if (rank >= timeline.rankCount() || (row.running && row.icon != StateIcon::Deadlocked)) {
        return std::nullopt;
    }
    const EventIndex event = row.place.event;
    const bool isKnown =
        event >= timeline.firstEvent(RankId{rank}) && event <= timeline.lastEvent(RankId{rank});
    return isKnown ? std::optional(event) : std::nullopt;
}

RankSorter::CallSummary RankSorter::summarise(const replay::Timeline& timeline, RankId rank,
                                              EventIndex event) const {
    const std::uint64_t events = 2 * std::uint64_t{m_comparedCalls};
    const std::uint64_t count = std::min(events, event.value() + 1 - timeline.firstEvent(rank).value());
    const std::uint64_t eventsOfLastCall = timeline.isBegin(rank, event) ? 1 : 2;
    CallSummary summary{.event = event};
    for (std::uint64_t back = 0; back < count; ++back) {
        const DetailsId details = timeline.eventDetails(rank, EventIndex{event.value() - back});
        summary.lastCallsHash = hashOfEvent(summary.lastCallsHash, *timeline.sharedDetails(rank, details));
        if (back < eventsOfLastCall) {
            summary.lastCallHash = summary.lastCallsHash;
        }
    }
    summary.hasFailedCall = timeline.anyDetails(
        rank, [](const trace::EventDetails& one) { return one.error != trace::ErrorClass::Success; });
    return summary;
}

std::size_t RankSorter::hashOf(std::span<const RowState> rows, int rank, Likeness likeness) const {
    const RowState& row = rows[std::size_t(rank)];
    const CallSummary& calls = m_calls[std::size_t(rank)];
    std::size_t hash = qHashMulti(0, int(row.icon), int(row.mark), row.running, calls.event.has_value());
    // At other stops, the function is known only for the ranks that happen to have a gdb.
    if (row.mark == StopMark::Breakpoint || row.mark == StopMark::Step) {
        hash = qHashMulti(hash, row.label);
    }
    if (calls.event) {
        hash = qHashMulti(hash, row.place.inside, calls.hasFailedCall,
                          likeness >= Likeness::LastCalls ? calls.lastCallsHash : calls.lastCallHash,
                          quint64(likeness == Likeness::EventNumber ? calls.event->value() : 0));
    }
    return hash;
}

std::optional<std::vector<RankKind>> RankSorter::kindsBy(std::span<const RowState> rows, Likeness likeness,
                                                         std::size_t most) const {
    std::vector<RankKind> kinds;
    std::unordered_map<std::size_t, std::size_t> kindByHash;
    for (int rank = 0; rank < std::ssize(rows); ++rank) {
        const auto [kind, isNew] = kindByHash.try_emplace(hashOf(rows, rank, likeness), kinds.size());
        if (isNew && kinds.size() == most) {
            return std::nullopt;
        }
        if (isNew) {
            kinds.push_back({.ranks = {},
                             .likeness = m_calls[std::size_t(rank)].event ? likeness : Likeness::State,
                             .hasFailed = rows[std::size_t(rank)].icon == StateIcon::Error,
                             .comparedCalls = m_comparedCalls});
        }
        kinds[kind->second].ranks.push_back(rank);
    }
    return kinds;
}

std::optional<std::vector<RankKind>> RankSorter::sort(const replay::Timeline& timeline,
                                                      std::span<const RowState> rows,
                                                      replay::Deadline deadline) {
    if (const std::uint32_t calls = comparableCalls(timeline, rows);
        std::exchange(m_comparedCalls, calls) != calls) {
        forgetCalls();
    }
    m_calls.resize(rows.size());
    for (int rank = 0; rank < std::ssize(rows); ++rank) {
        CallSummary& calls = m_calls[std::size_t(rank)];
        if (const std::optional<EventIndex> event = comparedEvent(timeline, rows, rank); !event) {
            calls = {};
        } else if (event != calls.event) {
            calls = summarise(timeline, RankId{rank}, *event);
            if (deadline.passed()) {
                return std::nullopt;
            }
        }
    }
    std::vector<RankKind> kinds = kindsBy(rows, Likeness::LastCall, rows.size()).value();
    std::vector<std::size_t> ranksInSameCall(rows.size());
    for (const RankKind& kind : kinds) {
        for (const int rank : kind.ranks) {
            ranksInSameCall[std::size_t(rank)] = kind.ranks.size();
        }
    }
    for (const Likeness likeness : {Likeness::EventNumber, Likeness::LastCalls}) {
        if (std::optional<std::vector<RankKind>> closer = kindsBy(rows, likeness, kMostKinds)) {
            kinds = std::move(*closer);
            break;
        }
    }
    // A rank that stands elsewhere is more unusual than one that has only come by another way.
    std::ranges::stable_sort(kinds, {}, [&](const RankKind& kind) {
        return std::tuple(!kind.hasFailed, ranksInSameCall[std::size_t(kind.ranks.front())],
                          kind.ranks.size());
    });
    return kinds;
}

} // namespace stopline::viewer

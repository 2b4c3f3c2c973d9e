#include "replay/debugger/job/history/span_cache.h"

#include "replay/debugger/job/stored/saved_places.h"
#include "replay/protocol/history/history_lookup.h"

#include <algorithm>

namespace stopline::replay {

namespace {

/// The result has only what is needed to tell which places the span covers.
SpanPointer withoutData(const Span& span) {
    auto record = std::make_shared<Span>(Span{.choice = span.choice, .isEvicted = true});
    for (const auto& [rank, images] : span.ranks) {
        SavedRank saved{.events = images->saved.events, .images = {}, .stored = {}};
        for (const agent::CheckpointImage& image : images->saved.images) {
            agent::CheckpointImage& kept = saved.images.emplace_back();
            kept.checkpoint = image.checkpoint;
            kept.logEnd = image.logEnd;
        }
        record->ranks[rank] = std::make_shared<RankImages>(RankImages{.saved = std::move(saved)});
    }
    return record;
}

} // namespace

bool Span::hasPastOf(RankId rank) const {
    const SavedRank& saved = ranks.at(rank)->saved;
    return !isOfFile || (!choice.extent.isSnapshot && saved.events.first < saved.events.last);
}

std::uint64_t Span::firstSegmentOf(RankId rank) const {
    return history::firstSegmentOf(ranks.at(rank)->saved.images.back().checkpoint);
}

bool Span::covers(const PastNeed& need) const {
    if (!ranks.contains(need.rank)) {
        return false;
    }
    const SavedRank& saved = ranks.at(need.rank)->saved;
    const bool hasPast = hasPastOf(need.rank);
    if (need.extent != PastNeed::Extent::Moment && !hasPast) {
        return false;
    }
    if (need.extent == PastNeed::Extent::Wide && !choice.isWide && !(choice.startsRun && choice.reachesEnd)) {
        return false;
    }
    if (need.beforeSegment != 0 && !choice.startsRun && firstSegmentOf(need.rank) >= need.beforeSegment) {
        return false;
    }
    switch (need.place) {
    case PastNeed::Place::End:
        return choice.reachesEnd;
    case PastNeed::Place::Mark:
        return hasPast && (choice.startsRun || need.mark.calls >= firstSegmentOf(need.rank)) &&
               (choice.reachesEnd || need.mark.calls <= saved.images.front().logEnd.calls);
    case PastNeed::Place::Events:
        break;
    }
    // The code after the last event belongs to the next span.
    const std::uint64_t last = saved.events.last.value();
    const bool isAtEvent = need.mark.kind == seek::Mark::Kind::Event;
    const bool hasLast = need.lastEvent < last || (need.lastEvent == last && isOfFile && isAtEvent);
    if (!hasPast) {
        return !choice.reachesEnd && need.firstEvent == last && hasLast;
    }
    return (choice.startsRun || need.firstEvent >= saved.events.first.value()) &&
           (choice.reachesEnd || hasLast);
}

bool Span::covers(const TimeRange& time, const QVector<RankId>& wanted) const {
    const SpanExtent& extent = choice.extent;
    if (time.endSet != 0 && (extent.endSet != time.endSet || extent.fromNs != INT64_MIN)) {
        return false;
    }
    return (choice.startsRun || std::max(extent.fromNs, extent.set.timeNs) <= time.fromNs) &&
           (choice.reachesEnd || extent.toNs >= time.toNs) &&
           std::ranges::all_of(wanted,
                               [this](RankId rank) { return ranks.contains(rank) && hasPastOf(rank); });
}

bool Span::holdsHopsOf(const PastNeed& need) const {
    std::vector<trace::CheckpointInfo> checkpoints;
    for (const agent::CheckpointImage& image : ranks.at(need.rank)->saved.images) {
        if (!image.isOfEnd()) {
            checkpoints.push_back(image.checkpoint);
        }
    }
    return hopsHoldIn(need.mark, checkpoints);
}

void SpanCache::add(SpanPointer span, std::uint64_t budgetBytes) {
    m_spans.push_front(std::move(span));
    std::uint64_t bytes = 0;
    for (SpanPointer& one : m_spans) {
        bytes += one->bytes;
        if (bytes > budgetBytes && one->bytes != 0 && one != m_spans.front()) {
            bytes -= one->bytes;
            one = withoutData(*one);
        }
    }
}

void SpanCache::noteUse(const SpanPointer& span) {
    if (const auto found = std::ranges::find(m_spans, span); found != m_spans.end()) {
        m_spans.splice(m_spans.begin(), m_spans, found);
    }
}

SpanPointer SpanCache::find(const PastNeed& need, const SpanPointer& current) const {
    std::vector<SpanPointer> covering;
    if (current && current->covers(need)) {
        covering.push_back(current);
    }
    std::ranges::copy_if(m_spans, std::back_inserter(covering),
                         [&need](const SpanPointer& one) { return one->covers(need); });
    std::ranges::stable_sort(covering, {}, [&need](const SpanPointer& one) {
        return std::pair(!one->holdsHopsOf(need), one->isEvicted);
    });
    if (covering.empty()) {
        return nullptr;
    }
    const SpanPointer& best = covering.front();
    const bool watchesHeap = !hopsHoldIn(need.mark, {});
    return !best->isEvicted || (watchesHeap && best->holdsHopsOf(need)) ? best : nullptr;
}

SpanPointer SpanCache::find(const TimeRange& time, const QVector<RankId>& ranks) const {
    const auto found = std::ranges::find_if(
        m_spans, [&](const SpanPointer& one) { return !one->isEvicted && one->covers(time, ranks); });
    return found != m_spans.end() ? *found : nullptr;
}

} // namespace stopline::replay

#include "replay/debugger/job/history/span_choice.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_lookup.h"

#include <QThread>

#include <numeric>

namespace stopline::replay {

namespace {

/// A saved rank keeps its messages for this time. A longer way from the set is only passed.
constexpr std::int64_t kSavedWindowNs = 60'000'000'000;
/// The span has this fraction of the way from its set on both sides of the place, for the next move.
constexpr std::int64_t kWayPerMargin = 32;

/// A job of several hosts has more ranks than this host has cores.
double slowdownOf(const StoredHistory& history) {
    const double perCore = double(history.index.hostOfRank.size()) / std::max(QThread::idealThreadCount(), 1);
    return history.index.hosts > 1 ? std::max(perCore, 1.0) : 1.0;
}

history::LogBracket bracketOfNeed(const StoredHistory& history, const PastNeed& need) {
    const auto around = [&](const history::LogPoint& point) {
        return history::bracketOf(history.folder, history.index, need.rank.value(), point);
    };
    history::LogBracket bracket;
    switch (need.place) {
    case PastNeed::Place::Events:
        bracket = around({.event = need.firstEvent});
        if (need.lastEvent != need.firstEvent) {
            bracket.afterNs = around({.event = need.lastEvent}).afterNs;
        }
        break;
    case PastNeed::Place::Mark:
        bracket = around({.segment = need.mark.calls});
        break;
    case PastNeed::Place::End:
        bracket = around({.event = UINT64_MAX});
        break;
    }
    if (need.beforeSegment != 0) {
        const history::LogBracket earlier = around({.segment = need.beforeSegment - 1});
        bracket.set = earlier.set.number < bracket.set.number ? earlier.set : bracket.set;
        bracket.beforeNs = std::min(bracket.beforeNs, earlier.beforeNs);
    }
    return bracket;
}

/// The bracket of the first need, with those of the others that fit into one window with it.
history::LogBracket bracketOfNeeds(const StoredHistory& history, const std::vector<PastNeed>& needs) {
    const auto beginOf = [](const history::LogBracket& one) {
        return std::max(one.beforeNs, one.set.timeNs);
    };
    const auto endOf = [&](const history::LogBracket& one) { return std::min(one.afterNs, history.endNs()); };
    const history::LogBracket first = bracketOfNeed(history, needs.front());
    history::LogBracket all = first;
    for (const PastNeed& need : std::span(needs).subspan(1)) {
        const history::LogBracket own = bracketOfNeed(history, need);
        if (beginOf(own) > endOf(first) + kSavedWindowNs || endOf(own) < beginOf(first) - kSavedWindowNs) {
            continue;
        }
        all = {.set = own.set.number < all.set.number ? own.set : all.set,
               .beforeNs = std::min(all.beforeNs, own.beforeNs),
               .afterNs = std::max(all.afterNs, own.afterNs)};
    }
    return all;
}

SpanExtent extentOfNeeds(const StoredHistory& history, const std::vector<PastNeed>& needs) {
    const PastNeed& first = needs.front();
    const history::LogBracket bracket = bracketOfNeeds(history, needs);
    const std::int64_t endNs = std::min(bracket.afterNs, history.endNs());
    const std::int64_t marginNs = std::max<std::int64_t>(endNs - bracket.set.timeNs, 0) / kWayPerMargin;
    const std::int64_t beginNs = std::max(bracket.beforeNs, bracket.set.timeNs);
    const bool goesBack = first.beforeSegment != 0;
    const bool isWide = first.extent == PastNeed::Extent::Wide;

    SpanExtent extent{.set = bracket.set, .toNs = goesBack ? endNs : endNs + marginNs};
    if (goesBack || isWide) {
        const std::vector<history::ImageSet> sets = history.index.completeSets();
        const auto earliest =
            std::ranges::lower_bound(sets, endNs - lookBackNs(history), {}, &history::ImageSet::timeNs);
        if (earliest != sets.end() && earliest->number < extent.set.number) {
            extent.set = *earliest;
        }
    }
    if (isWide) {
        extent.toNs = std::max(extent.toNs, extent.set.timeNs + lookBackNs(history));
    }
    if (first.extent == PastNeed::Extent::Onward) {
        constexpr std::int64_t kLeastPartOfLookBack = 4;
        extent.toNs = std::max(extent.set.timeNs + lookBackNs(history),
                               endNs + lookBackNs(history) / kLeastPartOfLookBack);
    }
    const std::int64_t fromNs =
        goesBack ? beginNs - kSavedWindowNs : std::min(beginNs - marginNs, endNs - kSavedWindowNs);
    if (fromNs > extent.set.timeNs) {
        extent.fromNs = fromNs;
    }
    if (first.place == PastNeed::Place::Events && bracket.beforeNs != INT64_MIN) {
        extent.focusNs = beginNs - marginNs;
    }
    return extent;
}

SpanExtent extentOfTime(const StoredHistory& history, const TimeRange& time) {
    const history::ImageSet set =
        history.index.setBefore(time.fromNs).value_or(history.index.completeSets().front());
    const bool beginsWithSet = time.fromNs <= set.timeNs + kSavedWindowNs;
    return {.set = set,
            .fromNs = beginsWithSet ? INT64_MIN : time.fromNs,
            .toNs = time.toNs,
            .endSet = time.endSet};
}

/// The wanted ranks, and then their neighbours for as long as that is cheap.
std::vector<std::int32_t> ranksToSave(const StoredHistory& history, const SpanWish& wish,
                                      const SpanLimits& limits, std::uint64_t imageBytes) {
    constexpr std::uint64_t kImagesOfRank = 2;
    constexpr std::uint64_t kSpansInCache = 4;
    std::vector<std::int32_t> saved;
    const auto add = [&saved](std::int32_t rank) {
        if (std::ranges::count(saved, rank) == 0) {
            saved.push_back(rank);
        }
    };
    for (const PastNeed& need : wish.needs) {
        add(need.rank.value());
    }
    for (const RankId rank : wish.ranks) {
        add(rank.value());
    }
    const std::size_t count = history.index.hostOfRank.size();
    const bool isSpread = history::replayBytes(imageBytes, count, saved.size()) > limits.memoryBytes;
    const auto isCheap = [&](std::size_t ranks) {
        return ranks * kImagesOfRank * imageBytes <= limits.cacheBytes / kSpansInCache &&
               (isSpread
                    ? ranks <= RestoredRanks::kMostOnDemand
                    : history::replayBytes(imageBytes, count, kImagesOfRank * ranks) <= limits.memoryBytes);
    };
    const auto size = std::int32_t(count);
    for (std::int32_t distance = 1; distance <= size / 2; ++distance) {
        for (const std::int32_t rank : {saved.front() + distance, saved.front() + size - distance}) {
            if (isCheap(saved.size() + 1)) {
                add(rank % size);
            }
        }
    }
    return saved;
}

} // namespace

std::int64_t lookBackNs(const StoredHistory& history) {
    constexpr double kShortWaitNs = 45e9;
    return std::int64_t(kShortWaitNs / slowdownOf(history));
}

SpanChoice chooseSpan(const StoredHistory& history, const RecordingFile& file, const SpanWish& wish,
                      const SpanLimits& limits) {
    STOPLINE_ASSERT(wish.time ? !wish.ranks.isEmpty() : !wish.needs.empty(), "a span is for some rank");
    SpanChoice choice{.extent =
                          wish.time ? extentOfTime(history, *wish.time) : extentOfNeeds(history, wish.needs),
                      .isWide = wish.time || wish.needs.front().extent == PastNeed::Extent::Wide};
    SpanExtent& extent = choice.extent;
    const std::size_t count = history.index.hostOfRank.size();
    const std::uint64_t imageBytes = extent.set.imageBytes / count;
    extent.ranks = ranksToSave(history, wish, limits, imageBytes);
    choice.startsRun =
        extent.fromNs == INT64_MIN && extent.set.number == history.index.completeSets().front().number;
    choice.reachesEnd = extent.endSet == 0 && extent.toNs >= history.endNs();
    choice.waitNs = std::int64_t(slowdownOf(history) *
                                 double(std::min(extent.toNs, history.endNs()) - extent.set.timeNs));
    if (choice.reachesEnd) {
        extent.toNs = INT64_MAX;
    }
    for (const std::int32_t rank : extent.ranks) {
        const std::optional<std::int64_t> lastNs = history.lastTimeWithEvents(file, rank);
        if (lastNs && *lastNs < extent.set.timeNs) {
            throw history::HistoryError("the recording has ended before it got these events of rank " +
                                        std::to_string(rank));
        }
        if (lastNs && *lastNs < extent.toNs) {
            extent.toNs = *lastNs;
            choice.reachesEnd = true;
        }
    }
    choice.memoryBytes = history::replayBytes(imageBytes, count, extent.ranks.size());
    choice.fitsHost = choice.memoryBytes <= limits.memoryBytes;
    return choice;
}

} // namespace stopline::replay

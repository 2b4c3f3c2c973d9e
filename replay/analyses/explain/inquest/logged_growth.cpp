#include "replay/analyses/explain/inquest/logged_growth.h"

#include "replay/analyses/explain/results/onset.h"
#include "replay/debugger/job/history/background_reading.h"
#include "replay/debugger/session/inspect/visit_values.h"
#include "replay/debugger/session/over_time/set_values.h"
#include "replay/protocol/history/history_lookup.h"

#include <algorithm>
#include <cmath>

namespace stopline::replay {

namespace {

/// Returns the event of the last result before the curve blows up.
std::optional<std::uint64_t> eventBeforeGrowth(const states::Curve& curve) {
    growth::Series series;
    std::vector<std::uint64_t> eventsBefore;
    const states::CurvePoint* previous = nullptr;
    for (const states::CurvePoint& point : curve.points) {
        const double value = numberOf(point.value).value_or(NAN);
        if (!std::isfinite(value)) {
            continue;
        }
        const double before = previous != nullptr ? numberOf(previous->value).value() : value;
        if (previous != nullptr && value != before) {
            // A long curve is thinned, so the change is spread over the results in between.
            series.samples.push_back(
                {.index = point.number,
                 .size = std::abs(value),
                 .change = std::abs(value - before) / double(point.number - previous->number),
                 .before = before,
                 .value = value});
            eventsBefore.push_back(previous->event);
        }
        previous = &point;
    }
    const std::optional<explain::Onset> onset = explain::findOnset(series);
    return onset ? std::optional(eventsBefore.at(onset->start)) : std::nullopt;
}

} // namespace

Task<std::optional<std::int64_t>> startOfLoggedGrowth(const HistoryApi& history) {
    const RankId root(0); // It gets the results of most rooted reductions too.
    const HistoryFiles files = HistoryFiles::of(history);
    const states::SetsReply logged = co_await readCurvesOfHistory(files, root);
    std::uint64_t first = UINT64_MAX;
    for (const states::Curve& curve : logged.curves) {
        first = std::min(first, eventBeforeGrowth(curve).value_or(UINT64_MAX));
    }
    if (first == UINT64_MAX) {
        co_return std::optional<std::int64_t>();
    }
    const std::function<std::optional<std::int64_t>()> findTime = [stored = files.stored, root, first] {
        return history::timeOfEvent(stored.folder, stored.index, root.value(), first);
    };
    co_return co_await readInBackground(findTime);
}

} // namespace stopline::replay

#include "replay/debugger/job/history/step_time.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/process/host_limits.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/model/summaries/iteration_search.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/history_lookup.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

Result<StepTime> timeOfStep(const QString& recording, const StoredHistory& history, int rank,
                            std::uint32_t step) {
    const auto refused = [](const QString& why) {
        return Error{ErrorCode::Unavailable, why + u". Give --at a time"_s};
    };
    LoadedRecording loaded;
    const std::uint64_t mostBytes = process::HostMemory::read().available / 2;
    if (const QString why = loadRecording(recording, loaded, nullptr, 0, Tallied::No, nullptr, mostBytes);
        !why.isEmpty()) {
        return refused(why);
    }
    const Timeline& timeline = loaded.recording->timeline();
    if (rank >= timeline.rankCount() || timeline.firstEvent(RankId(rank)).value() > 1) {
        return refused(
            u"the time steps cannot be counted without the first events of rank %1, which are lost "
            u"or do not fit into the memory"_s.arg(rank));
    }
    IterationSearch search(timeline, RankId(rank), 0);
    while (!search.advance(Deadline())) {
    }
    const std::shared_ptr<const Iterations> steps = search.iterations();
    if (!steps || step > steps->count()) {
        return refused(
            u"the MPI calls of rank %1 show %2 time steps"_s.arg(rank).arg(steps ? steps->count() : 0));
    }
    std::optional<std::int64_t> endNs;
    try {
        endNs = history::timeOfEvent(history.folder, history.index, rank, steps->bounds(step).second.value());
    } catch (const history::HistoryError& error) {
        return refused(fromNative(error.what()));
    }
    if (!endNs && step < steps->count()) {
        return refused(u"the history does not have time step %1. It reaches from %2"_s.arg(
            QString::number(step), history.rangeText()));
    }
    const auto end = std::chrono::ceil<std::chrono::milliseconds>(
        std::chrono::nanoseconds(endNs.value_or(history.endNs())));
    return StepTime{
        .end = end,
        .text = u"Time step %1 of %2 ends at %3. These steps are a guess from the repeating MPI calls "
                u"of rank %4."_s.arg(step)
                    .arg(steps->count())
                    .arg(jobTimeText(std::chrono::nanoseconds(end).count()))
                    .arg(rank)};
}

} // namespace stopline::replay

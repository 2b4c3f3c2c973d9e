#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/job/history/past_need.h"
#include "replay/debugger/job/history/stored_history.h"
#include "replay/debugger/session/api/interface.h"

#include <memory>
#include <optional>
#include <vector>

namespace stopline::replay {

class KeptProgram;

/// A stretch of a long history. Both times count from the job's start.
struct SpanRequest {
    std::int64_t fromNs = 0;
    std::int64_t toNs = INT64_MAX;
    QVector<RankId> ranks = {}; ///< If it is empty, all ranks are wanted, as far as they fit.
    /// Unless it is 0, the span ends with the true images of this set, and begins with those of the set
    /// before.
    std::uint64_t endSet = 0;

    /// The time from this complete set to the next one, or to the end of the run.
    [[nodiscard]] static SpanRequest afterSet(const StoredHistory& history, const history::ImageSet& set) {
        for (const history::ImageSet& next : history.index.completeSets()) {
            if (next.number > set.number) {
                return {.fromNs = set.timeNs, .toNs = next.timeNs, .endSet = next.number};
            }
        }
        return {.fromNs = set.timeNs};
    }
};

/// The events of a rank that need no further joint replay.
struct ReadySpan {
    EventIndex first{0};
    EventIndex last{0};
    bool startsRun = false;  ///< The history has nothing earlier.
    bool reachesEnd = false; ///< It has nothing later.
};

struct SetPlace {
    std::uint64_t number = 0;
    EventIndex event{0}; ///< Rank 0 has written its image there.
};

/// The long history behind the open recording. Each restored rank has one span of the run, which its replays
/// and searches see. Moves and chains exchange the spans by themselves. SavedRankApi::spansChanged()
/// announces changes.
///
/// Each task that provides a span is one operation, with progress and a cancel. It starts a joint replay only
/// if the cache lacks the span.
class HistoryApi : public Interface {
  public:
    [[nodiscard]] virtual const StoredHistory& stored() const = 0;
    /// The path of the job's recording.
    [[nodiscard]] virtual QString recording() const = 0;
    /// Returns true if the open file is a part that `stopline replay` has extracted.
    [[nodiscard]] virtual bool isPart() const = 0;
    /// It may be null.
    [[nodiscard]] virtual std::shared_ptr<const KeptProgram> keptProgram() const = 0;
    /// The list is empty until it has been read.
    [[nodiscard]] virtual const std::vector<SetPlace>& sets() const = 0;
    [[nodiscard]] virtual std::vector<ReadySpan> readySpans(RankId rank) const = 0;
    /// There is no result unless the rank is restored.
    [[nodiscard]] virtual std::optional<ReadySpan> spanOf(RankId rank) const = 0;
    /// Returns true if the rank can be restored at its place without a joint replay.
    [[nodiscard]] virtual bool isReady(RankId rank) const = 0;

    /// A rank keeps its place if the span has it. Otherwise it moves to the span's end, which can be undone.
    virtual Task<> provide(SpanRequest request) = 0;
    /// Gives each of the ranks a span around its place. Without ranks, it takes all that fit.
    virtual Task<> providePast(QVector<RankId> ranks, PastNeed::Extent extent) = 0;
    /// Gives the rank a span with these events, and the other ranks the same one. Their places are kept for
    /// the next move, which must follow unless endProbes() does.
    virtual Task<> probe(RankId rank, EventIndex first, EventIndex last) = 0;
    /// With `returns`, the ranks go back to their places. Otherwise they go on as after provide().
    virtual Task<> endProbes(bool returns) = 0;
    /// Ends the probes at once. The ranks stay where these have left them, which can be undone.
    virtual void dropProbes() = 0;
    /// The time before the rank's span in which a search goes on. With a cell, the images choose it.
    virtual Task<SpanRequest> earlierTime(RankId rank, std::optional<seek::Cell> cell) = 0;

    /// Gives the last set before the rank's place.
    virtual Task<history::ImageSet> setBefore(RankId rank) = 0;

    /// A search can move the ranks to several spans. From this position of the undo history on, such moves
    /// become a part of the next one, so that one undo takes a verb back.
    virtual void joinSpanMoves(qsizetype first) = 0;
    /// Returns true if the next undo takes back only a move to another span.
    [[nodiscard]] virtual bool endsWithSpanMove() const = 0;

    /// While the result exists, a replay begins without a question.
    [[nodiscard]] virtual std::shared_ptr<const void> allowReplays() = 0;
    /// So many replays have not begun, or not ended, because they needed the user.
    [[nodiscard]] virtual int postponedReplays() const = 0;
};

} // namespace stopline::replay

// Sorts the ranks of a job into kinds that behave alike.
#pragma once

#include "replay/model/summaries/deadline.h"
#include "viewer/model/diagram_types.h"

#include <span>

namespace stopline::viewer {

/// The number of calls before a rank's place that are compared, and that name its partners.
inline constexpr std::uint32_t kComparedCalls = 16;

/// What the ranks of a kind have in common. Each value includes the ones before it.
enum class Likeness : std::uint8_t { State, LastCall, LastCalls, EventNumber };

struct RankKind {
    std::vector<int> ranks; ///< They ascend.
    Likeness likeness = Likeness::State;
    /// The ranks have stopped or ended with an error.
    bool hasFailed = false;
    /// The number of last calls that were compared. It is smaller if the timeline lacks some of any rank.
    std::uint32_t comparedCalls = kComparedCalls;
    friend bool operator==(const RankKind&, const RankKind&) = default;
};

/// Returns the event up to which a rank's calls are compared. It is empty while the rank runs, and if the
/// timeline lacks that event. `rows` is indexed by rank.
[[nodiscard]] std::optional<EventIndex> comparedEvent(const replay::Timeline& timeline,
                                                      std::span<const RowState> rows, int rank);

/// Compares the ranks by their states and their last calls, as closely as leaves a few kinds. RankFolding
/// owns it. It keeps a summary of each rank's calls, so it reads only the ranks that have moved.
class RankSorter {
  public:
    /// Call it when the timeline is replaced.
    void forgetCalls() { m_calls.clear(); }
    /// Returns the kinds, with the most unusual one first. It returns nothing if the deadline has passed, and
    /// the next call continues the work. `rows` is indexed by rank, and is not empty.
    [[nodiscard]] std::optional<std::vector<RankKind>>
    sort(const replay::Timeline& timeline, std::span<const RowState> rows, replay::Deadline deadline = {});

  private:
    /// The members after `event` describe the calls up to it.
    struct CallSummary {
        std::optional<EventIndex> event;
        std::size_t lastCallHash = 0;
        std::size_t lastCallsHash = 0;
        bool hasFailedCall = false;
    };
    [[nodiscard]] CallSummary summarise(const replay::Timeline& timeline, RankId rank,
                                        EventIndex event) const;
    [[nodiscard]] std::size_t hashOf(std::span<const RowState> rows, int rank, Likeness likeness) const;
    /// Returns nothing if there are more than `most` kinds.
    [[nodiscard]] std::optional<std::vector<RankKind>> kindsBy(std::span<const RowState> rows,
                                                               Likeness likeness, std::size_t most) const;

    std::vector<CallSummary> m_calls; ///< They are indexed by rank.
    std::uint32_t m_comparedCalls = kComparedCalls;
};

} // namespace stopline::viewer

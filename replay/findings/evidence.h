#pragma once

#include "replay/findings/script_lines.h"
#include "replay/timeline/deadlock_search.h"

namespace stopline::replay {

class RaceAnalysis;
struct LoadedRecording;

/// What is known of an execution. The timeline and the races must outlive it and stay unchanged.
struct Evidence {
    using Activity = RankActivity;
    struct Rank {
        Activity activity = Activity::Free;
        QByteArray values; ///< its value log, with the results of its own checks
    };

    explicit Evidence(const Timeline& of) : timeline(of), ranks(std::size_t(of.rankCount())) {}

    const Timeline& timeline;
    std::vector<Rank> ranks;
    std::function<FindingSource(RankId, CodeAddress)> sourceOf = [](RankId, CodeAddress) {
        return FindingSource();
    };
    const RaceAnalysis* races = nullptr;
    bool timedOut = false;

    [[nodiscard]] Activity activity(RankId rank) const { return ranks[std::size_t(rank.value())].activity; }
    [[nodiscard]] const QByteArray& valuesOf(RankId rank) const {
        return ranks[std::size_t(rank.value())].values;
    }
    /// Equal for the calls of one rank from one place in the program.
    [[nodiscard]] CodeAddress siteOf(CallRef call) const;
    [[nodiscard]] const trace::EventDetails& arguments(CallRef call) const;
    [[nodiscard]] const trace::EventDetails& results(CallRef call) const;
    [[nodiscard]] trace::CallClass classOf(CallRef call) const {
        return trace::functionClass(arguments(call).function);
    }
    [[nodiscard]] QString nameOf(CallRef call) const;
    [[nodiscard]] bool finished(CallRef call) const { return timeline.call(call).end.value() != 0; }
    [[nodiscard]] MaybeCall lastCall(RankId rank) const;
    /// The rank has reached MPI_Finalize.
    [[nodiscard]] bool finalizes(RankId rank) const;

    [[nodiscard]] FindingSide side(CallRef call) const;
    /// A place that is not a traced call. `event` is the last one before it.
    [[nodiscard]] FindingSide side(RankId rank, EventIndex event, CodeAddress site) const;
    /// The rank's last call, if it has made one.
    [[nodiscard]] FindingSide lastSide(RankId rank) const;

  private:
    [[nodiscard]] FindingSource scriptLine(CallRef call) const;

    mutable std::map<RankId, ScriptLines> m_scriptLines;
};

/// Why `stopline check` ended a rank, as its recording says.
inline constexpr std::string_view kEndedByDeadlock = "killed by stopline in a deadlock";
inline constexpr std::string_view kEndedByTimeout = "killed by stopline at the time limit";

/// Fills in the ranks as the file leaves them.
void addRecordedRanks(Evidence& evidence, const LoadedRecording& loaded);
/// Without races.
[[nodiscard]] Evidence evidenceOf(const LoadedRecording& loaded);

} // namespace stopline::replay

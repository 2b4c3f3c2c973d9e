#pragma once

#include "replay/analyses/checks/findings/evidence/recorded_stacks.h"
#include "replay/analyses/checks/findings/finding.h"
#include "replay/model/timeline/waits/deadlock_search.h"
#include "tracelib/format/control/library_notices.h"

namespace stopline::replay {

class RaceAnalysis;
struct LoadedRecording;

/// The facts that are known of an execution. The timeline and the races must outlive it and stay unchanged.
struct Evidence {
    using Activity = RankActivity;
    struct Rank {
        Activity activity = Activity::Free;
        QByteArray values; ///< Its value log, with the results of its own checks.
        int signal = 0;    ///< The fatal signal at which gdb has stopped the rank.
        CallStack stackAtSignal = {};
        /// The part of the preloaded library that is at fault.
        trace::LibraryPart faultyPart = trace::LibraryPart::None;
    };

    explicit Evidence(const Timeline& of) : timeline(of), ranks(std::size_t(of.rankCount())) {}

    const Timeline& timeline;
    std::vector<Rank> ranks;
    /// The path of the program or library with this return address.
    std::function<QString(RankId, CodeAddress)> moduleAt = [](RankId, CodeAddress) { return QString(); };
    /// Gives the frame of the address, and those into which that was inlined. It can take long.
    std::function<CallStack(RankId, CodeAddress)> framesAt = [](RankId, CodeAddress) { return CallStack(1); };
    /// Returns a rank that has the same code at the same addresses. Such ranks share their resolved sites.
    std::function<RankId(RankId)> rankWithSameCode = [](RankId rank) { return rank; };
    const RaceAnalysis* races = nullptr;
    bool timedOut = false;

    [[nodiscard]] Activity activity(RankId rank) const { return ranks[std::size_t(rank.value())].activity; }
    [[nodiscard]] const QByteArray& valuesOf(RankId rank) const {
        return ranks[std::size_t(rank.value())].values;
    }
    /// Returns an address that is equal for the calls of one rank from one place in the user's sources.
    [[nodiscard]] CodeAddress siteOf(CallRef call) const;
    [[nodiscard]] trace::EventDetails arguments(CallRef call) const;
    [[nodiscard]] trace::EventDetails results(CallRef call) const;
    [[nodiscard]] trace::FunctionId functionOf(CallRef call) const;
    [[nodiscard]] trace::CallClass classOf(CallRef call) const {
        return trace::functionClass(functionOf(call));
    }
    [[nodiscard]] QString nameOf(CallRef call) const;
    [[nodiscard]] bool finished(CallRef call) const { return timeline.call(call).end.value() != 0; }
    [[nodiscard]] MaybeCall lastCall(RankId rank) const;
    /// Returns true if the rank has reached MPI_Finalize.
    [[nodiscard]] bool finalizes(RankId rank) const;

    [[nodiscard]] FindingSide side(CallRef call) const;
    /// Returns a place that is not a traced call. `event` is the last one before it.
    [[nodiscard]] FindingSide side(RankId rank, EventIndex event, CodeAddress site,
                                   std::uint32_t stack = 0) const;
    [[nodiscard]] FindingSide side(RankId rank, EventIndex event, const UserStack& stack) const;
    /// Returns the rank's last call, if it has made one.
    [[nodiscard]] FindingSide lastSide(RankId rank) const;
    /// Returns a stack of the rank's check records. Without its number, only the site is known.
    [[nodiscard]] const UserStack& stackOf(RankId rank, CodeAddress site, std::uint32_t number) const;
    [[nodiscard]] const UserStack& stackOf(CallRef call) const;
    /// The frames have an address, or are those of a script.
    [[nodiscard]] UserStack resolve(RankId rank, const CallStack& frames) const;
    [[nodiscard]] CallFacts factsOf(CallRef call) const;

  private:
    [[nodiscard]] const RecordedStacks& recordedStacks(RankId rank) const;
    [[nodiscard]] std::uint32_t stackNumber(CallRef call) const;

    mutable std::map<RankId, RecordedStacks> m_recordedStacks;
    mutable std::map<std::tuple<RankId, CodeAddress, std::uint32_t>, UserStack> m_stacks;
    mutable std::map<RankId, std::map<CallIndex, CallFacts>> m_filePlaces;
};

/// Why `stopline check` ended a rank, as its recording says.
inline constexpr std::string_view kEndedByDeadlock = "killed by stopline in a deadlock";
inline constexpr std::string_view kEndedByTimeout = "killed by stopline at the time limit";

/// Takes lines and modules from the file, which must outlive the evidence.
void useRecordedSites(Evidence& evidence, const LoadedRecording& loaded);
/// Fills in the ranks as the file leaves them.
void addRecordedRanks(Evidence& evidence, const LoadedRecording& loaded);
/// The evidence has no races.
[[nodiscard]] Evidence evidenceOf(const LoadedRecording& loaded);

} // namespace stopline::replay

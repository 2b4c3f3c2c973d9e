#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/steps/step_loop.h"
#include "replay/protocol/time_step_protocol.h"

namespace stopline::replay {

/// The part of a rank's past that replays can reach.
struct PastReach {
    std::uint32_t firstCall = 0;
    std::uint32_t endCall = 0; ///< Replays have the stacks of the calls from `firstCall` up to this one.
    Gap lastGap = 0;           ///< It ends at a call, or else it is open.
    bool endsOpen = false;     ///< The rank's past ends within that gap.
    bool startsLate = false;
    bool isOver = false; ///< The rank has called MPI_Finalize.

    friend bool operator==(const PastReach&, const PastReach&) = default;
};

/// A line to visit, with the expressions to read there.
struct LineQuestion {
    QString file;
    int line = 0;
    bool isLoopHead = false; ///< Each test of the line's loop is a visit. Otherwise only its entry is one.
    bool beginsPass = false; ///< See seek::PassRequest.
    QStringList expressions = {};
    std::uint64_t mostVisits = 0;
    /// A range without a border at its end reaches up to this mark. Its build is the one that is replayed.
    seek::Mark end = {};
};

/// Asks the seeker of one rank in the background, and relates its answers to the rank's calls. It is cheap to
/// copy.
class RankPast {
  public:
    using Access = Uses<RankApi, RecordingApi, SearchApi, CheckpointApi, PastValuesApi>;

    RankPast(Access session, RankId rank) : m_session(session), m_rank(rank) {}

    [[nodiscard]] Access session() const { return m_session; }
    [[nodiscard]] RankId rank() const { return m_rank; }
    [[nodiscard]] const Timeline& timeline() const { return m_session.recording().timeline(); }

    /// Returns nothing if the rank cannot be replayed.
    [[nodiscard]] std::optional<PastReach> reach() const;
    /// Returns the first call after each checkpoint, in ascending order.
    [[nodiscard]] std::vector<std::uint32_t> callsAfterCheckpoints() const;
    /// Returns true if a replay of all these calls takes a few seconds at most.
    [[nodiscard]] bool isShort(std::uint32_t firstCall, std::uint32_t endCall) const;
    [[nodiscard]] bool runsPython() const;
    [[nodiscard]] Gap gapAfter(std::uint64_t event) const;
    /// Returns the border at the entry of a call, or no border if the rank has not made it.
    [[nodiscard]] seek::ScanBorder entryOf(std::uint32_t call) const;
    /// Returns the range of these gaps. It has no end if the last one is open.
    [[nodiscard]] seek::ScanRange rangeOf(GapSet::Range gaps) const;

    /// The calls must ascend. Python's samples have no integers.
    Task<seek::CallSamples> sample(std::vector<std::uint32_t> calls,
                                   std::vector<seek::WatchedLoop> loops) const;
    Task<seek::LineVisits> visit(LineQuestion question, std::vector<seek::ScanRange> ranges) const;
    /// Finds a border of the loop at `head` in the replays of a debug build.
    Task<seek::Mark> momentInBuild(SourceLocation head, LoopBorder border, int build) const;
    /// Sources that have changed after this time, in seconds since the epoch, do not describe the program.
    Task<std::int64_t> buildTime() const;
    Task<seek::Mark> shownMark() const;
    /// Returns nothing if the rank has ended.
    Task<std::optional<seek::Mark>> presentMark() const;

  private:
    template <typename Data>
    Task<Data> ask(seek::Query query) const;
    Task<seek::CallSamples> samplePython(std::vector<std::uint32_t> calls) const;

    Access m_session;
    RankId m_rank;
};

/// Returns nothing unless the value is an integer.
[[nodiscard]] std::optional<StepNumber> integerOf(const seek::VisitValue& value);

} // namespace stopline::replay

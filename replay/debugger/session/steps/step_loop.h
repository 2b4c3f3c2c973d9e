// The model of a rank's time steps. See resources/docs/internals/time-steps.md.
#pragma once

#include "replay/debugger/job/rank_view.h"
#include "replay/model/summaries/iterations.h"
#include "replay/protocol/seek_protocol.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace stopline::replay {

/// The value of the program's counter. It can begin at 0, or at the step of a restart.
using StepNumber = std::int64_t;

/// The program's code between two MPI calls. It has the index of the second one.
using Gap = std::uint32_t;

/// A set of gaps, kept as ranges.
class GapSet {
  public:
    struct Range {
        Gap first = 0;
        Gap end = 0;
    };

    void add(Range range);
    void eraseFrom(Gap first);
    /// Returns the longest range of members around the gap, or nothing if the gap is no member.
    [[nodiscard]] std::optional<Range> membersAround(Gap gap) const;
    /// Returns the longest range without members around a gap that is no member.
    [[nodiscard]] Range holeAround(Gap gap) const;
    /// Returns the first gap from this one on that is no member.
    [[nodiscard]] Gap nextHole(Gap gap) const;

  private:
    std::map<Gap, Gap> m_ends; ///< The keys are the first gaps. No two ranges touch.
};

/// The moment at which a pass of the loop begins, or at which the loop is left.
struct LoopBorder {
    Gap gap = 0;
    int line = 0;              ///< The border is a visit of this line.
    std::uint32_t ordinal = 0; ///< The gap has so many earlier visits of the line.
    /// It is missing before the start of the history, and for an exit that passes no known line.
    std::optional<seek::Spot> spot = {};
};

struct StepPass {
    StepNumber number = 0;
    LoopBorder head = {};
};

/// A moment in terms of a loop.
struct LoopPosition {
    static constexpr std::uint32_t kAllVisits = UINT32_MAX;
    Gap gap = 0;
    std::uint32_t visits = 0; ///< So many visits of the head in this gap lie behind.
    bool isAfterExit = false; ///< An exit in this gap lies behind.

    [[nodiscard]] static LoopPosition inCall(std::uint32_t call) {
        return {.gap = call, .visits = kAllVisits, .isAfterExit = true};
    }
};

/// A loop of the source whose passes can serve as time steps. It has the passes of the gaps that have been
/// scanned so far. Once it is measured, those include the first and the last pass of the rank's history.
struct StepLoop {
    RankId rank{0};
    SourceLocation place = {}; ///< This is its head.
    int lastLine = 0;
    int firstCallLine = 0; ///< This is the first of its lines that is known to lead to an MPI call.
    bool hasInner = false; ///< Some of its calls lie in a further loop.
    /// The loop seems to distribute data before the time loop, so it is not the default.
    bool isSetup = false;
    QString counter = {};    ///< If it is empty, the passes are counted from 1.
    bool startsLate = false; ///< The rank's history begins after the start of the run.
    bool isMeasured = false;
    std::vector<StepPass> passes = {}; ///< Their numbers ascend.
    GapSet scanned = {};
    std::optional<LoopBorder> exit = {};

    [[nodiscard]] bool holds(const QString& file, int line) const;
    /// Returns true if the numbers are not those of the program, because earlier passes are unknown.
    [[nodiscard]] bool countsFromLateStart() const { return counter.isEmpty() && startsLate; }
    /// "12 steps of the loop at heat.c:55 in main: `step` from 0 to 11"
    [[nodiscard]] QString text() const;

    // The remaining functions need a measured loop.
    [[nodiscard]] StepNumber first() const { return passes.front().number; }
    [[nodiscard]] StepNumber last() const { return passes.back().number; }
    /// Returns the first step whose head the history has. It can follow the last one.
    [[nodiscard]] StepNumber firstWhole() const { return first() + (passes.front().head.spot ? 0 : 1); }
    /// Returns null unless that pass has been scanned.
    [[nodiscard]] const StepPass* find(StepNumber number) const;
    /// Returns the border at which a pass ends. That of the last pass is null while the loop runs.
    [[nodiscard]] const LoopBorder* endOf(const StepPass& pass) const;
    /// Returns the indices of the MPI calls of a pass. The pass that follows it must have been scanned.
    [[nodiscard]] RunRange::Calls callsOf(const StepPass& pass, const Timeline& timeline) const;
    [[nodiscard]] bool hasBorderIn(Gap gap) const;
    /// Returns nothing outside the loop, and where the passes have not been scanned.
    [[nodiscard]] std::optional<StepNumber> stepAt(LoopPosition position) const;
    /// Returns the passes with MPI calls in the scanned range around a gap, or null if there are none.
    [[nodiscard]] std::shared_ptr<const Iterations> iterationsAround(Gap gap, const Timeline& timeline) const;
};

} // namespace stopline::replay

// Finds the step and the cell in which a rank's numbers begin to blow up.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/analyses/explain/results/onset.h"
#include "replay/debugger/session/steps/time_steps.h"

#include <cstdint>
#include <map>
#include <vector>

namespace stopline::replay {

/// The passes of a loop that have MPI calls.
struct SurveyedLoop {
    std::shared_ptr<const Iterations> steps = {};
    SourceLocation place = {};
    bool isTimeLoop =
        false; ///< Otherwise these are the diagram's iterations, or the passes of an inner loop.
    bool startsLate = false;
};

struct BlowUp {
    RankId rank{0};
    SurveyedLoop loop = {};
    growth::Array array = {};
    explain::Onset onset = {}; ///< Its rate is per step.
    /// Each is taken before the first call of the next step.
    std::map<std::uint32_t, growth::Sample> samples = {};
    std::uint32_t start = 0;
    std::uint32_t clear = 0;                  ///< It is as in Onset.
    std::uint64_t callBefore = 0;             ///< The call of the state with which that sample was compared.
    bool isFromFirst = false;                 ///< It is true if no earlier step is known.
    bool isCut = false;                       ///< It is true if the history lacks the first steps.
    std::optional<StepNumber> outerStep = {}; ///< It is set if `loop` lies inside the time loop.
    std::uint32_t skipped = 0;                ///< The iterations of `loop` before that step.

    [[nodiscard]] bool isWild() const { return onset.kind == explain::Onset::Kind::WildValue; }
};

/// Without a time loop, it gives the diagram's iterations. It fails if the rank has neither.
Task<SurveyedLoop> timeLoopOf(Inquest& inquest, RankId rank);
/// Returns the first event of the first call in that loop. With `takesOuter`, the loops around it count too.
Task<EventIndex> startOfTimeLoop(Inquest& inquest, RankId rank, bool takesOuter);
/// Looks at the steps up to an event. Without arrays, it looks at the received messages. It fails if nothing
/// blows up.
Task<BlowUp> findBlowUp(Inquest& inquest, RankId rank, std::vector<growth::Array> arrays, EventIndex end);

} // namespace stopline::replay

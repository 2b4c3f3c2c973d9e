// Finds the step and the cell in which a rank's numbers begin to blow up.
#pragma once

#include "replay/analyses/explain/inquest/inquest.h"
#include "replay/analyses/explain/results/onset.h"
#include "replay/debugger/session/steps/time_steps.h"

#include <cstdint>
#include <map>
#include <vector>

namespace stopline::replay {

struct BlowUp {
    RankId rank{0};
    StepLoop loop = {};
    growth::Array array = {};
    explain::Onset onset = {}; ///< Its rate is per step.
    /// Each is taken before the first call of the next step.
    std::map<std::uint32_t, growth::Sample> samples = {};
    std::uint32_t start = 0;
    std::uint32_t clear = 0;      ///< It is as in Onset.
    std::uint64_t callBefore = 0; ///< The call of the state with which that sample was compared.
    bool isFromFirst = false;     ///< It is true if no earlier step is known.
    bool isCut = false;           ///< It is true if the history lacks the first steps.
    std::uint32_t outerStep = 0;  ///< It is 0 unless `loop` lies inside the time loop.
    std::uint32_t skipped = 0;    ///< The iterations of `loop` before that step.

    [[nodiscard]] bool isWild() const { return onset.kind == explain::Onset::Kind::WildValue; }
};

/// It fails if the rank has none.
Task<StepLoop> timeLoopOf(Inquest& inquest, RankId rank);
/// Looks at the steps up to an event. Without arrays, it looks at the received messages. It fails if nothing
/// blows up.
Task<BlowUp> findBlowUp(Inquest& inquest, RankId rank, std::vector<growth::Array> arrays, EventIndex end);

} // namespace stopline::replay

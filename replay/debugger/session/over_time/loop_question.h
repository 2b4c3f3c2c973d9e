// Relates the search over time to a rank's time loop.
#pragma once

#include "replay/debugger/session/steps/step_loop.h"
#include "replay/protocol/state_protocol.h"

namespace stopline::replay {

/// The names are those of the loop's function, and the only integer is its counter. `loop` can be null.
[[nodiscard]] states::Question questionInLoop(const QString& expression, const StepLoop* loop);

// A border has the number of the step that begins there. The loop's exit has the number after the last step.

[[nodiscard]] StepNumber lastBorderOf(const StepLoop& loop);
/// Returns nothing if the loop lacks that border, or has not been scanned there.
[[nodiscard]] std::optional<seek::Spot> spotOfBorder(const StepLoop& loop, StepNumber border,
                                                     const Timeline& timeline);

} // namespace stopline::replay

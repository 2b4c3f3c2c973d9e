// Advice for a verb that does not work in the job's present state.
#pragma once

#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Returns a line that names the state and the verbs that lead on from it. The result is empty if the state
/// is not the cause of `refusal`. Scripts match the refusals, so the advice is no part of them.
[[nodiscard]] QString nextStepAfterRefusal(replay::UsesAll session, const QString& verb,
                                           const Error& refusal);

/// Returns such advice for a verb that has succeeded without output, because there is no rank to read.
[[nodiscard]] QString nextStepAfterEmptyRead(replay::UsesAll session, const QString& verb);

} // namespace stopline::app

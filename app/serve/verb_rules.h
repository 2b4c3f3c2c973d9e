// How a served run treats each verb. A verb that is not named there gets the strictest treatment.
#pragma once

#include "app/dispatch/script_line.h"
#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

enum class Turn {
    Holds,     ///< The verbs of other requests wait until its request has finished.
    Yields,    ///< It only waits, so other requests go on meanwhile.
    Overtakes, ///< It starts at once.
};

[[nodiscard]] Turn turnOf(const ScriptLine& line);
[[nodiscard]] bool startsJob(const ScriptLine& line);
/// Unless it starts a search, its answer comes only from the trace and from the ranks on show.
[[nodiscard]] bool readsShownRanks(const ScriptLine& line);
/// The result is empty if a read-only request may perform the line now, under an mi::EffectBan.
[[nodiscard]] QString whyNotReadOnly(replay::UsesAll session, const ScriptLine& line);

} // namespace stopline::app

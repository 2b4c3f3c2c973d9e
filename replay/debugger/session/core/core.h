#pragma once

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/rewind/past_processes.h"
#include "replay/debugger/rewind/rewind_control.h"
#include "replay/debugger/session/api/rank_groups.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/gathered_signals.h"
#include "replay/debugger/session/core/job_scope.h"
#include "replay/debugger/session/core/launch_settings.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/core/rank_focus.h"

namespace stopline::replay {

/// The state that all subsystems of a session share. Debugger owns it.
struct Core {
    SessionEvents events;
    RankTable ranks;
    GatheredSignals gathered{events, ranks};
    PastProcesses pasts{ranks};
    RewindControl rewind;
    JobScope job; ///< The state in it may refer to the members above.
    Notices notices{events, job};
    LaunchSettings launch;
    RankFocus focus{events, ranks};
    RankGroups groups;
};

} // namespace stopline::replay

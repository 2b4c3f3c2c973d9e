// Ends the program decently when it is told to by a signal.
#pragma once

#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// From now on SIGTERM, SIGHUP and SIGINT end the session's job first, so that the launcher can clear up, and then the
/// program, with exit code 128 + signal, after ten seconds at the latest. A second SIGTERM or SIGINT ends it at once. Signals such
/// as SIGUSR1 go to the launcher. The session must live until the program ends; call once, with a running QCoreApplication.
void quitOnSignals(replay::Uses<replay::RankApi, replay::JobApi, replay::ControlApi, replay::RecordingApi> session);

/// For a session with a user: from now on SIGHUP saves the run before it ends the job. Call it before the first job.
void rescueOnHangUp(replay::UsesAll session);

/// After rescueOnHangUp(), SIGTERM saves the run too. For a served run, which a logout or a batch system ends that way.
void rescueOnTermination();

/// The terminal or the display has gone. It acts as SIGHUP, which may come later or never. Any thread may call it.
void noteHangUp();

} // namespace stopline::app

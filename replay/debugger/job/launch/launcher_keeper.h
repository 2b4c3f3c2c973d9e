// Ends Open MPI's launcher if it outlives a killed debugger. The launcher then gets SIGTERM while the agents
// end their ranks, and can deadlock in PMIx; see LauncherWatch.
#pragma once

class QProcess;

namespace stopline::replay {

/// Call it before the launcher starts. A waiting shell accompanies the launcher until it ends.
void keepLauncher(QProcess& launcher);

} // namespace stopline::replay

#include "replay/debugger/job/launch/local_jobs.h"

#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/launcher/job_hosts.h"

#include <QProcessEnvironment>

namespace stopline::replay {

bool staysOnThisHost(const LaunchSpec& launch) {
    // With --listen on the loopback address, the agents of other hosts can come through a tunnel.
    const Result<agent::LauncherCommand> command = checkLaunch(launch, Installation::find()).command;
    return command &&
           !agent::usesOtherHosts(command.value(), QProcessEnvironment::systemEnvironment(),
                                  launch.workingDirectory) &&
           !planLaunch(launch, Installation::find()).otherHosts;
}

} // namespace stopline::replay

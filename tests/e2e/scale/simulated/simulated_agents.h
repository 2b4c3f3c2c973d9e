// What the simulated agents learn from the process that plays them.
#pragma once

#include <string>

namespace stopline::simulated {

/// The body of a Modules frame. Each rank has the code of this process, as ranks of one program have.
[[nodiscard]] const std::string& modulesOfRank();

/// From now on SIGTERM ends the ranks, as a real launcher would, and leaves their agents time to report that.
void catchEndOfJob();
[[nodiscard]] bool isJobEnded();

} // namespace stopline::simulated

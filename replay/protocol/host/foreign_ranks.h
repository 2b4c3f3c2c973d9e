// The processes of a job that Stopline did not start.
#pragma once

#include "replay/protocol/step_protocol.h"

#include <map>
#include <span>

namespace stopline::agent {

/// A rank or a size, from entries that each follow a null byte. -1 if none of the variables has one.
[[nodiscard]] int environmentNumber(std::string_view environment, std::span<const char* const> names);
/// A wrapper script has the rank's environment too, but no MPI library.
[[nodiscard]] bool hasLoadedMpi(long pid);
/// The MPI processes of the Slurm step "JOB.STEP" on this host, by rank.
[[nodiscard]] std::map<int, StepRank> ranksOfStep(const std::string& step, const std::string& host);

} // namespace stopline::agent

#pragma once

#include <string>

namespace stopline::agent {

/// The main function for history::kReplayGroupOption.
int replayGroupOfHistory(const std::string& folder);

} // namespace stopline::agent

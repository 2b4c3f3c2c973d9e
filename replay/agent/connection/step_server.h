// The agent's side of attaching to a Slurm step; see step_protocol.h.
#pragma once

#include <string>

namespace stopline::agent {

void listStepRanks(const std::string& step, const std::string& host);
/// Returns when the input has ended and every gdb has detached.
void serveStepRanks(const std::string& step, const std::string& host, const std::string& gdb);

} // namespace stopline::agent

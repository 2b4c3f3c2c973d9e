#pragma once

#include "replay/agent/connection/agent_connection.h"

namespace stopline::agent {

/// Sends failed assertions to the debugger, and the debug log if the Config asks for it.
void connectDiagnostics(Connection& window, const messages::Config& config);
/// Logs a frame of commands or of state. Other frames are bulk data, or are logged by the debugger.
void logFrame(const char* direction, Channel channel, std::string_view body);

} // namespace stopline::agent

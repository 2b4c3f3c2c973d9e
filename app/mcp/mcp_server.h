#pragma once

namespace stopline::app {

/// Serves the Model Context Protocol until standard input ends. Returns the exit code.
int runMcpServer();

} // namespace stopline::app

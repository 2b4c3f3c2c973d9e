#pragma once

#include "app/cli/command_line.h"
#include "app/dispatch/window_link.h"

#include <memory>

namespace stopline::app {

class MainWindow;

/// Lets clients reach the window's run for as long as the result exists. It is null without --serve.
[[nodiscard]] Result<std::shared_ptr<WindowLink>> serveWindow(MainWindow& window, const CommandLine& line);

} // namespace stopline::app

// The diagram as a picture for a client's panel. It needs Qt Gui, but no display.
#pragma once

#include "app/dap/server.h"

#include <QCoreApplication>

namespace stopline::app::dap {

/// The application object of `stopline dap`, and the factory of its diagram or the reason why there is none.
struct PaintingApplication {
    std::unique_ptr<QCoreApplication> application;
    Result<DiagramFactory> diagram;
};

/// Constructs the application object. Without Qt's offscreen plugin, it is one that cannot paint.
[[nodiscard]] PaintingApplication startPaintingApplication(char* program);

} // namespace stopline::app::dap

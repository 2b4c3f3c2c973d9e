// `stopline dap`: the Debug Adapter Protocol on standard input and output.
#pragma once

#include "app/dap/request.h"
#include "app/dispatch/registry.h"

namespace stopline::app::dap {

struct Adapter;

/// Adds the request `stopline/diagram`, and returns the object that serves it.
using DiagramFactory = std::function<std::unique_ptr<QObject>(Adapter&)>;

/// Serves one client, and returns the exit code. An error in place of the factory says why there is no
/// diagram.
int runServer(replay::UsesAll session, const Registry& registry, const Result<DiagramFactory>& diagram);

} // namespace stopline::app::dap

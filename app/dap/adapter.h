#pragma once

#include "app/dap/request_runner.h"
#include "app/dap/source_paths.h"

namespace stopline::app::dap {

/// The state that all parts of the Debug Adapter Protocol server share. It must outlive those parts.
struct Adapter {
    Adapter(replay::UsesAll api, const Registry& registry)
        : session(api), dispatcher(api, registry,
                                   {.interactive = true,
                                    .longLists = true,
                                    .keepsStopAtStart = true,
                                    .warn = [this](const QString& text) { client.print(text); }}) {}

    replay::UsesAll session;
    Client client;
    Dispatcher dispatcher;
    RequestRunner requests{client, dispatcher};
    SourcePaths sources{client};
    LaunchConfig config;
};

} // namespace stopline::app::dap

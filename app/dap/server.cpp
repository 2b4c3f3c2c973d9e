#include "app/dap/server.h"

#include "app/dap/breakpoints.h"
#include "app/dap/console.h"
#include "app/dap/run_requests.h"
#include "app/dap/status_events.h"

#include <QCoreApplication>

namespace stopline::app::dap {

int runServer(replay::UsesAll session, const Registry& registry, const Result<DiagramFactory>& diagram) {
    QCoreApplication::setOrganizationName(QStringLiteral("stopline"));
    Adapter adapter(session, registry);
    StatusEvents status(adapter);
    StopReporter stops(adapter);
    DeadlockGuard deadlocks(adapter, stops);
    Lifecycle lifecycle(adapter, stops);
    RunRequests running(adapter, stops, lifecycle);
    Frames frames(adapter, stops);
    Variables variables(adapter, stops, frames);
    Breakpoints breakpoints(adapter, frames, variables, deadlocks);
    Console console(adapter, stops, lifecycle, frames, variables);
    QObject::connect(&lifecycle, &Lifecycle::configured, &breakpoints, &Breakpoints::reconfigure);
    const std::unique_ptr<QObject> painter = diagram ? diagram.value()(adapter) : nullptr;
    if (!diagram) {
        adapter.requests.add(
            {.name = u"stopline/diagram",
             .handler = [&diagram](Context&, Request&) -> Task<> { co_return diagram.error(); }});
    }
    const int code = QCoreApplication::exec();
    adapter.requests.abandonAll(); // their handlers use the parts above
    return code;
}

} // namespace stopline::app::dap

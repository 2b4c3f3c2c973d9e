#include "app/verbs/trace/analysis_scope.h"

#include "app/dispatch/event_watch.h"
namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

Error analysisTimeout() {
    return timeout(u"the analysis has not finished; allow more time with `within SECONDS`"_s);
}

} // namespace

AnalysisScope::AnalysisScope(const Dispatcher& dispatcher)
    : diagram(dispatcher.options().window != nullptr ? &dispatcher.options().window->diagram() : nullptr) {
    connect(dispatcher.session().events(), &SessionEvents::timelineReplaced, this, [this] { range = {}; });
}

QString whyNoHistory(const Context& c) {
    return c.session.ranks().rankCount() == 0 ? u"there is no history; run the job or open a recording"_s
                                              : QString();
}

Task<AnalysisScope*> awaitScope(Context& c) {
    auto& scope = c.dispatcher.state<AnalysisScope>();
    if (scope.diagram != nullptr) {
        const Context::Condition isIdle = [&scope] { return !scope.diagram->busy(); };
        const EventWatch watch(c, isIdle);
        co_await c.until(isIdle, analysisTimeout());
        scope.range = scope.diagram->range();
    }
    co_return &scope;
}

Task<> runSlices(Context& c, std::function<bool(Deadline)> slice) {
    bool replaced = false;
    const QObject receiver;
    QObject::connect(c.session.events(), &SessionEvents::timelineReplaced, &receiver,
                     [&replaced] { replaced = true; });
    const auto complete = [&] {
        c.wake();
        return replaced || slice(Deadline::slice());
    };
    co_await c.until(complete, analysisTimeout());
    if (replaced) {
        co_return failure(u"the history was replaced meanwhile; try again"_s);
    }
    co_return Unit{};
}

} // namespace stopline::app

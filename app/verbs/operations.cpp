#include "app/verbs/operations.h"

#include "app/verbs/state/rank_report.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

void interruptJob(Uses<ControlApi> session) {
    if (!session.control().operation().isEmpty()) {
        session.control().cancel();
    } else if (session.control().whyNot(Verb::Pause).isEmpty()) {
        session.control().pause();
    }
}

OperationWatch::OperationWatch(Context& c) {
    connect(c.session.events(), &SessionEvents::operationFinished, this,
            [this](bool ok, const QString& text) { m_result = ok ? Result<QString>(text) : failure(text); });
    connect(c.session.events(), &SessionEvents::operationChanged, this,
            [&c] { c.progress(c.session.control().operation()); });
}

Task<QString> performOperation(Context& c, std::function<void()> request) {
    const OperationWatch operation(c);
    c.onCancel([&c] { c.session.control().cancel(); });
    c.tracker().expectOperation();
    request();
    co_await c.until([&] { return operation.finished(); });
    co_return operation.result();
}

Task<> performMove(Context& c, std::function<void()> request) {
    c.tracker().dropResume();
    const QString text = co_await performOperation(c, std::move(request));
    if (!text.isEmpty()) {
        c.print(text);
    }
    listRanks(c, allRanks(c.session));
    co_return Unit{};
}

Task<> awaitEndOfSearch(Context& c) {
    const OperationWatch progress(c);
    c.onCancel([&c] { c.session.control().cancel(); });
    if (c.session.searches().searching()) {
        c.tracker().expectOperation();
    }
    // A user sees the progress, and can cancel. After a timeout, nobody would print the result.
    const Context::Limit limit = c.options().interactive ? c.line.within : c.limit();
    const bool over = co_await c.untilAtMost(
        [&] { return !c.session.searches().searching() && !c.session.origin().reading(); }, limit);
    if (!over) {
        co_return timeout(u"still under way (%1); `cancel` ends it"_s.arg(c.session.control().operation()));
    }
    co_return Unit{};
}

Task<> awaitSearch(Context& c, Status begun) {
    co_await begun;
    co_await awaitEndOfSearch(c);
    co_return c.session.searches().searchResult();
}

} // namespace stopline::app

#include "app/verbs/operations.h"

#include "app/verbs/rank_report.h"
#include "replay/session/session_parts.h"

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

void interruptJob(Session& session) {
    if (!session.operation().isEmpty()) {
        session.cancel();
    } else if (session.whyNot(Verb::Pause).isEmpty()) {
        session.pause();
    }
}

OperationWatch::OperationWatch(Context& c) {
    connect(&c.session, &Session::operationFinished, this,
            [this](bool ok, const QString& text) { m_result = ok ? Result<QString>(text) : failure(text); });
    connect(&c.session, &Session::operationChanged, this, [&c] {
        if (const QString text = c.session.operation(); !text.isEmpty()) {
            c.progress(text);
        }
    });
}

Task<QString> performOperation(Context& c, std::function<void()> request) {
    const OperationWatch operation(c);
    c.onCancel([&c] { c.session.cancel(); });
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

Task<> awaitSearch(Context& c, Status begun) {
    co_await begun;
    const SessionParts& parts = c.session.parts();
    const OperationWatch progress(c);
    c.onCancel([&c] { c.session.cancel(); });
    c.waiter.wakeOn(&parts.origin, &OriginCommands::changed);
    if (parts.search.active()) {
        c.tracker().expectOperation();
    }
    const bool over =
        co_await c.untilAtMost([&] { return !parts.search.active() && !parts.origin.reading(); }, c.limit());
    if (!over) {
        co_return timeout(u"still under way (%1); `cancel` ends it"_s.arg(c.session.operation()));
    }
    co_return parts.search.result();
}

} // namespace stopline::app

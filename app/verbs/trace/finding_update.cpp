#include "app/verbs/trace/finding_update.h"

#include <QScopeGuard>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

Task<> updateFindings(Context& c, FindingApi& monitor) {
    auto stop = qScopeGuard([&monitor] { monitor.cancel(); });
    const QObject receiver;
    QObject::connect(c.session.events(), &SessionEvents::findingsProgressed, &receiver,
                     [&] { c.progress(u"Analysing: %1%"_s.arg(monitor.percent())); });
    monitor.update();
    co_await c.until([&] { return !monitor.busy(); },
                     failure(u"the analysis has not finished; give `findings` more time"_s));
    stop.dismiss();
    co_return Unit{};
}

} // namespace stopline::app

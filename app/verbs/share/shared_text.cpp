#include "app/verbs/share/shared_text.h"

#include "replay/analyses/session/api/finding_api.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

QString findingsAsText(replay::Uses<replay::FindingApi> session) {
    const replay::FindingApi& monitor = session.findings();
    QStringList lines = replay::findingLines(monitor.findings(), true);
    if (!monitor.unchecked().isEmpty()) {
        lines << u"not checked: "_s + monitor.unchecked().join(u"; ");
    }
    lines << replay::findingTotals(monitor.findings(), monitor.suppressed().size());
    return lines.join(u'\n') + u'\n';
}

QString chainAsText(replay::Uses<replay::OriginApi> session) {
    return session.origin().chain().lines(0).join(u'\n') + u'\n';
}

} // namespace stopline::app

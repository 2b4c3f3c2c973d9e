#pragma once

#include <QString>

namespace stopline::app {

/// Returns "VERB: REASON." Some reasons, such as those of gdb, already end in a full stop.
[[nodiscard]] inline QString failureSentence(const QString& verb, const QString& reason) {
    return QStringLiteral("%1: %2").arg(verb, reason.endsWith(u'.') ? reason : reason + u'.');
}

} // namespace stopline::app

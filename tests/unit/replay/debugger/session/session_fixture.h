#pragma once

#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/core/notices.h"

#include <gtest/gtest.h>

#include <QCoreApplication>
#include <QDeadlineTimer>

namespace stopline::replay::test {

using namespace Qt::StringLiterals;

/// Runs the event loop until the condition holds; false after ten seconds.
inline bool eventually(const std::function<bool()>& condition) {
    const QDeadlineTimer deadline(10'000);
    while (!condition() && !deadline.hasExpired()) {
        QCoreApplication::processEvents();
    }
    return condition();
}

inline Cut cutAt(std::initializer_list<std::uint64_t> events) {
    Cut cut;
    for (const std::uint64_t event : events) {
        cut.push_back({EventIndex(event), false});
    }
    return cut;
}

/// What the user has been told.
class UserLog : public QObject {
  public:
    explicit UserLog(const SessionEvents& events) {
        connect(&events, &SessionEvents::message, this,
                [this](Severity, const QString& text) { messages << text; });
        connect(&events, &SessionEvents::messageGone, this,
                [this](const QString& text) { messages.removeAll(text); });
        connect(&events, &SessionEvents::operationFinished, this,
                [this](bool ok, const QString& text) { results << (ok ? u"ok: "_s : u"failed: "_s) + text; });
    }

    QStringList messages;
    QStringList results;
};

} // namespace stopline::replay::test

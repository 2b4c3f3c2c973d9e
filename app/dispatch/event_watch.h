#pragma once

#include "app/dispatch/context.h"

#include <QAbstractEventDispatcher>

namespace stopline::app {

/// Wakes a handler when a condition on widgets has become true. Widgets have no signals for their work in
/// progress, but only an event can change them. So the condition is tested whenever the event loop has
/// handled events. The handler owns the watch, and keeps it for the time of one wait.
class EventWatch : public QObject {
  public:
    EventWatch(Context& c, const Context::Condition& condition) {
        const auto test = [&c, condition] {
            if (condition()) {
                c.wake();
            }
        };
        const QAbstractEventDispatcher* events = QAbstractEventDispatcher::instance();
        connect(events, &QAbstractEventDispatcher::awake, this, test);
        connect(events, &QAbstractEventDispatcher::aboutToBlock, this, test);
    }
};

} // namespace stopline::app

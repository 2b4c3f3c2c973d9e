#pragma once

#include "app/dispatch/dispatcher.h"

namespace stopline::app {

/// Passes the session's messages, departures and the end of each job to the dispatcher's `warn`, as lines.
class NoticePrinter : public QObject {
  public:
    explicit NoticePrinter(const Dispatcher& dispatcher);
};

} // namespace stopline::app

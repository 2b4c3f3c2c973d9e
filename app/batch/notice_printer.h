#pragma once

#include "app/dispatch/dispatcher.h"

namespace stopline::app {

/// Passes the session's messages, departures and the end of each job to the dispatcher's `warn`, as lines.
/// ScriptRunner, StatusEvents and RunServer each own one.
class NoticePrinter : public QObject {
  public:
    enum class JobEnd { Printed, Silent };

    explicit NoticePrinter(const Dispatcher& dispatcher, JobEnd jobEnd = JobEnd::Printed);
};

} // namespace stopline::app

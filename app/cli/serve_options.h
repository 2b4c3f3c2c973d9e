// The options of `serve`, `do`, `join` and `runs`.
#pragma once

#include <QStringList>

#include <chrono>

namespace stopline::app {

struct ServeOptions {
    QString name; ///< The name of the run. A window is served only if it has one.
    bool foreground = false;
    std::chrono::seconds idle{3600}; ///< Zero means no limit.

    QStringList verbs;
    int request = 0; ///< The number of an earlier request to await or cancel.
    bool cancels = false;
    int page = 1; ///< Zero selects all pages.
    bool yes = false;
};

} // namespace stopline::app

// The options of `serve`, `do`, `join` and `runs`.
#pragma once

#include <QStringList>

#include <chrono>

namespace stopline::app {

struct ServeOptions {
    QString name; ///< of the run; a window is served only if it has one
    bool foreground = false;
    std::chrono::seconds idle{3600}; ///< 0: no limit

    QStringList verbs;
    int request = 0; ///< an earlier one, to await or cancel
    bool cancels = false;
    int page = 1; ///< 0: all
    bool yes = false;
};

} // namespace stopline::app

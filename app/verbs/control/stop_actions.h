#pragma once

#include "app/dispatch/dispatcher.h"

namespace stopline::app {

/// What the user wants done when ranks stop. StopActor does it.
struct StopActions {
    explicit StopActions(const Dispatcher& /*dispatcher*/) {}

    std::map<int, QString> displays; ///< expressions by number; one may start with a format such as "/x "
    int lastDisplay = 0;
    std::map<int, QVector<ScriptLine>> commands; ///< by breakpoint id
};

} // namespace stopline::app

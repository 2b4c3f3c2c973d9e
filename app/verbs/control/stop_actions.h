#pragma once

#include "app/dispatch/dispatcher.h"

namespace stopline::app {

/// The actions that the user wants when ranks stop. StopActor performs them. The dispatcher owns this object;
/// see Dispatcher::state().
struct StopActions {
    explicit StopActions(const Dispatcher& /*dispatcher*/) {}

    /// The expressions by number. One may start with a format such as "/x ".
    std::map<int, QString> displays;
    int lastDisplay = 0;
    std::map<int, QVector<ScriptLine>> commands; ///< It is indexed by breakpoint id.
};

} // namespace stopline::app

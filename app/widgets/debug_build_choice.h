#pragma once

#include "replay/debugger/session/api/uses.h"

class QWidget;

namespace stopline::app {

/// Calls `then` with the arguments for the verb debug-build. It asks for the file if none is named yet, if
/// the named one was refused, or if the shown rank is in it already.
void chooseDebugBuild(replay::Uses<replay::RankApi, replay::MemoryApi> session, QWidget* parent,
                      const std::function<void(const QStringList&)>& then);

} // namespace stopline::app

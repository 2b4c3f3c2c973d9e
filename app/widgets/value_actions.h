#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QMenu>

namespace stopline::app {

/// Adds the views and the watchpoint for an expression to a context menu. An empty one adds nothing.
void addValueActions(QMenu& menu,
                     replay::Uses<replay::RankApi, replay::BreakpointApi, replay::InspectorApi> session,
                     Look& look, const QString& expression);

} // namespace stopline::app

#pragma once

#include "app/widgets/look.h"
#include "replay/debugger/session/api/uses.h"

#include <QMenu>

namespace stopline::app {

/// Removes the subscripts at the end of an expression.
[[nodiscard]] QString wholeArrayOf(const QString& element);

/// Adds the views and the watchpoint for an expression to a context menu. An empty one adds nothing. The
/// Array panel gets `array`.
void addValueActions(QMenu& menu,
                     replay::Uses<replay::RankApi, replay::BreakpointApi, replay::InspectorApi> session,
                     Look& look, const QString& expression, const QString& array);

} // namespace stopline::app

// The breakpoints that a command's arguments name.
#pragma once

#include "replay/debugger/session/api/uses.h"

namespace stopline::app {

/// Returns the breakpoints that words such as "2" and "4-6" name. No word, or "all", names all of them.
[[nodiscard]] Result<QVector<replay::UserBreakpoint>>
readBreakpoints(replay::Uses<replay::BreakpointApi> session, const QStringList& words);
/// Finds a breakpoint by its number alone.
[[nodiscard]] Result<replay::UserBreakpoint> readBreakpoint(replay::Uses<replay::BreakpointApi> session,
                                                            const QString& word);
/// Returns the breakpoints that were set with this location, or that gdb has put at this LINE or FILE:LINE.
/// It fails if there are none.
[[nodiscard]] Result<QVector<replay::UserBreakpoint>>
breakpointsAt(replay::Uses<replay::BreakpointApi, replay::RankApi, replay::InspectorApi> session,
              const QString& location);

} // namespace stopline::app

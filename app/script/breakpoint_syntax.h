// Breakpoint commands, as typed in scripts, at the prompt and in the Breakpoints panel.
#pragma once

#include "replay/debugger/session/api/rank_groups.h"
#include "replay/debugger/session/api/session_types.h"

namespace stopline::app {

[[nodiscard]] bool isBreakpointVerb(const QString& word);
/// `verb` is break, tbreak, log, watch or catch.
[[nodiscard]] Result<replay::BreakpointSpec> parseBreakpoint(const QString& verb, QString text,
                                                             const replay::RankGroups& groups);
/// Returns a whole command that parseBreakpoint() reads back.
[[nodiscard]] QString breakpointCommand(const replay::BreakpointSpec& spec);
/// Returns the command without ranks and condition, and without the word "break".
[[nodiscard]] QString breakpointTitle(replay::BreakpointSpec spec);
/// Reads "0-3,7" or the name of a group.
[[nodiscard]] std::optional<QVector<RankId>> parseRanks(const QString& text,
                                                        const replay::RankGroups& groups);

} // namespace stopline::app

// Stops at Python lines. Each is a breakpoint of the rank's gdb, which is deleted like any other.
#pragma once

#include "replay/debugger/job/rank_process.h"

#include <QJsonObject>

namespace stopline::replay {

using BreakpointHandler = mi::GdbSession::Handler<mi::Breakpoint>;

/// `rule` has the condition, message and ignore count. Calls `otherwise` if the location is not in Python
/// code.
void insertPythonBreakpoint(RankProcess& process, int id, const QString& location, const QJsonObject& rule,
                            const BreakpointHandler& handler, const std::function<void()>& otherwise);
/// A temporary breakpoint at a line of any language.
void insertRunToBreakpoint(RankProcess& process, const QString& location, const BreakpointHandler& handler);
/// Stops at that execution of a line. The process must be in the call at which its hops start.
void insertLineArrival(RankProcess& process, const seek::PythonLine& line, const BreakpointHandler& handler);
/// Stops at the first line of each function of that name that the user's code defines, now or later.
void insertLateFunction(RankProcess& process, int id, const QString& name, const QJsonObject& rule,
                        const BreakpointHandler& handler);
/// Stops once, at the next line of the user. The process must wait as isScriptBeforeInit() says.
void insertFirstLineStop(RankProcess& process, const BreakpointHandler& handler);

/// Finds out whether the process runs Python. If so, it stops at breakpoint() and at an uncaught exception,
/// and `handler` gets the breakpoint for the latter.
void watchPython(mi::GdbSession& gdb, const BreakpointHandler& handler);
/// The program has libpython, so it may embed an interpreter.
[[nodiscard]] bool linksPython(const mi::GdbSession& gdb);
/// A script has got its gdb before MPI_Init.
[[nodiscard]] bool isScriptBeforeInit(const RankProcess& process);
/// A rewind has no breakpoints of the user, so an unexpected stop at a line comes from breakpoint().
[[nodiscard]] bool isAtPythonBreakpoint(const RankProcess& process);

/// Resumes the process for a step from the Python frame at `depth`, or from its current frame if that is 0.
/// Depths count from the outermost frame. `begunAt` belongs to the process, and gets the frame's depth.
void stepInPython(RankProcess& process, Verb how, int depth, FrameId& begunAt);

} // namespace stopline::replay

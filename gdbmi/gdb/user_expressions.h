// Requests with the user's expressions. gdb's own lookup of names differs from the languages', so a helper
// rewrites them first.
#pragma once

#include "gdbmi/gdb/gdb_requests.h"

namespace stopline::mi {

/// Calls a helper that rewrites its last argument. A gdb without Python keeps that text. The rank is not
/// resumed before the handler has made its request.
void rewriteText(GdbSession& gdb, Scope scope, const char* helper, const QStringList& arguments,
                 const GdbSession::Handler<QString>& handler);
/// The condition may be empty.
void insertWithCondition(GdbSession& gdb, const QString& location, const QString& condition,
                         const GdbSession::Handler<Breakpoint>& handler);
/// True for gdb's commands that may take an expression, such as printf.
[[nodiscard]] bool takesExpression(const QString& command);
/// Rewrites the expressions of a command such as printf. For other commands it answers at once.
void qualifyCommand(GdbSession& gdb, Scope scope, const QString& command,
                    const GdbSession::Handler<QString>& handler);

} // namespace stopline::mi

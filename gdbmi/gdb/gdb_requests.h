// Requests that need none of GdbSession's state.
#pragma once

#include "gdbmi/gdb/gdb_session.h"

#include <QJsonArray>
#include <QJsonObject>

namespace stopline::mi {

/// The thread and frame in which gdb evaluates. The default leaves the choice to gdb.
struct Scope {
    int thread = 0;
    int frame = -1;
};

/// Calls "module.function" of gdbmi/gdb/python; stopline_init.py lists the modules.
void callHelper(GdbSession& gdb, Scope scope, const char* name, const QJsonArray& arguments,
                GdbSession::Handler<QJsonValue> handler);
/// Runs a console command and returns its output.
void runConsole(GdbSession& gdb, Scope scope, const QString& command, GdbSession::Handler<QString> handler);
/// Fails unless all bytes are readable.
void readMemory(GdbSession& gdb, quint64 address, qsizetype size, GdbSession::Handler<QByteArray> handler);
/// Without a scope, the expression is C.
void insertWatchpoint(GdbSession& gdb, std::optional<Scope> scope, const QString& expression,
                      GdbSession::Handler<Breakpoint> handler);
/// Breaks at the first instruction of a C function, where its arguments are still in their registers.
void insertEntryBreakpoint(GdbSession& gdb, const QString& function, const QString& condition,
                           GdbSession::Handler<Breakpoint> handler);
/// Reads the program of a process through the index cache, if the program is large. Call it before gdb
/// attaches.
void loadIndexedProgram(GdbSession& gdb, qint64 pid);

} // namespace stopline::mi

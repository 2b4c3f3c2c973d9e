// MI values to the types of gdb_session.h. Strings of gdb end here.
#pragma once

#include "gdbmi/gdb/gdb_commands.h"
#include "gdbmi/gdb/gdb_session.h"

#include <QString>
#include <QVector>

#include <string>

namespace stopline::mi {

/// gdb's bytes as text; bytes that are no UTF-8 become replacement characters.
[[nodiscard]] QString toText(const std::string& bytes);

/// An argument of an MI command.
[[nodiscard]] QByteArray quoted(const QString& text);
/// A Command::handler that passes errors on, and gives `handler`, if there is one, the converted answer.
template <typename T, typename Convert>
[[nodiscard]] auto converting(GdbSession::Handler<T> handler, Convert convert) {
    return [handler = std::move(handler), convert](const Result<Answer>& answer) {
        if (handler) {
            handler(answer ? Result<T>(convert(answer.value())) : Result<T>(answer.error()));
        }
    };
}

[[nodiscard]] Frame toFrame(const Value& frame);
/// The breakpoint of a `bkpt={…}`; the place is its first location's.
[[nodiscard]] Breakpoint toBreakpoint(const Value& breakpoint);
/// Of a *stopped record.
[[nodiscard]] StopEvent toStopEvent(const Record& record);
[[nodiscard]] Thread toThread(const Value& thread);
[[nodiscard]] bool isExit(StopCause cause);

} // namespace stopline::mi

// The option --debug-log FILE.
#pragma once

#include <QCommandLineOption>

namespace stopline::app {

[[nodiscard]] QCommandLineOption debugLogOption();
/// Opens the file, and sends the messages of Stopline's logging categories to it. Returns what is wrong, or
/// an empty text. An empty path leaves the log off.
[[nodiscard]] QString startDebugLog(const QString& path, const QStringList& arguments);

} // namespace stopline::app

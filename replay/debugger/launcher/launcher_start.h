// Starts a launcher under the name that the user has typed, as a shell does. QProcess would pass the full
// path as argv[0], which Open MPI takes for --prefix: it then puts its own directories first in each rank's
// PATH and LD_LIBRARY_PATH, so that a rank can get another Python or other libraries.
#pragma once

#include <QProcess>

namespace stopline::agent {

inline constexpr QLatin1StringView kEnvProgram("/usr/bin/env");

inline void startLauncher(QProcess& process, const QString& launcher, const QStringList& arguments) {
    if (launcher.contains(u'/') || launcher.contains(u'=')) {
        process.start(launcher, arguments);
    } else {
        process.start(kEnvProgram, QStringList{QStringLiteral("--"), launcher} + arguments);
    }
}

/// The name that startLauncher() was given.
[[nodiscard]] inline QString launcherOf(const QProcess& process) {
    return process.program() == kEnvProgram ? process.arguments().value(1) : process.program();
}

} // namespace stopline::agent

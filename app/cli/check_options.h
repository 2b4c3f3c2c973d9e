#pragma once

#include <QCommandLineParser>

#include <chrono>

namespace stopline::app {

/// The options of `stopline check`.
struct CheckOptions {
    std::chrono::milliseconds timeout{0}; ///< Zero means no time limit.
    int explore = 0;
    QString html;
    QString sarif;
    QStringList suppressions;
    QStringList suppressionFiles;
    bool strict = false;
    bool deep = false;
    bool memory = false;
    bool threads = false;
    bool list = false;

    /// Returns true if the job runs in the debugger, whose seekers then search its history.
    [[nodiscard]] bool searchesHistory() const { return memory || threads; }
    [[nodiscard]] static QList<QCommandLineOption> ofChecks();
    [[nodiscard]] static QList<QCommandLineOption> ofReport();
    /// Returns what is wrong, or an empty string.
    [[nodiscard]] QString read(const QCommandLineParser& parser);
};

} // namespace stopline::app

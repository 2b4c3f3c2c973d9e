#pragma once

#include "app/cli/command_line.h"
#include "gdbmi/base/tasks/result.h"

#include <QJsonObject>

namespace stopline::app::dap {

/// The arguments of `launch` or `attach`. resources/docs/editors.md describes them.
struct LaunchConfig {
    CommandLine line;
    QString directory; ///< The directory, as the client spells it.
    QVector<std::pair<QString, QString>> sourceMap;
    bool stopOnExit = true;
    bool libraryFrames = false;
    bool noDebug = false;
};

enum class StartKind { Launch, Attach };

/// Also makes `cwd` the current directory, because all relative paths start there.
[[nodiscard]] Result<LaunchConfig> readLaunchConfig(const QJsonObject& arguments, StartKind kind);

} // namespace stopline::app::dap

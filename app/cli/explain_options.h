#pragma once

#include "app/cli/command_line.h"
#include "app/cli/launch_options.h"

namespace stopline::app {

/// Decides by the file's extension or its first bytes.
[[nodiscard]] bool namesRecording(const QString& path);

/// The command line of `stopline explain`.
class ExplainOptions {
  public:
    [[nodiscard]] static QList<QCommandLineOption> ofSearch();
    [[nodiscard]] static QList<QCommandLineOption> ofReference();
    /// Returns what is wrong, or an empty string.
    [[nodiscard]] QString read(const QCommandLineParser& parser, CommandLine& line) const;

  private:
    LaunchOptions m_launch{};
};

} // namespace stopline::app

// Declares and reads the command lines of `serve`, `do`, `join`, `runs` and `mcp`.
#pragma once

#include "app/cli/command_line.h"

#include <QCommandLineParser>

namespace stopline::app {

[[nodiscard]] QList<QCommandLineOption> optionsOfServe();
[[nodiscard]] QList<QCommandLineOption> optionsOfDo();
[[nodiscard]] QCommandLineOption servedWindowOption();

/// Completes the command line of a debugger. It returns what is wrong, or an empty string.
[[nodiscard]] QString readServeOptions(const QCommandLineParser& parser, bool isServe, CommandLine& line);

[[nodiscard]] CommandLine readDo(const QCommandLineParser& parser);
[[nodiscard]] CommandLine readJoin(const QCommandLineParser& parser);
[[nodiscard]] CommandLine readRuns(const QCommandLineParser& parser);
[[nodiscard]] CommandLine readMcp(const QCommandLineParser& parser);

} // namespace stopline::app

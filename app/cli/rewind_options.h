// Options for checkpoints and the data log of a debugging run.
#pragma once

#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/rewind/rewind_settings.h"

#include <QCommandLineParser>

namespace stopline::app {

[[nodiscard]] QList<QCommandLineOption> rewindOptions();
[[nodiscard]] QCommandLineOption debugBuildOption();
[[nodiscard]] QString readDebugBuildOption(const QCommandLineParser& parser,
                                           replay::RewindSettings& settings);
/// Returns an error message, or an empty string.
[[nodiscard]] QString readRewindOptions(const QCommandLineParser& parser, replay::RewindSettings& settings);

/// Returns the limits of memory and disk space. readRewindOptions() reads them too.
[[nodiscard]] QList<QCommandLineOption> budgetOptions();
[[nodiscard]] QString readBudgetOptions(const QCommandLineParser& parser, replay::RewindSettings& settings);

/// Returns options for one rank of a recording.
[[nodiscard]] QList<QCommandLineOption> aloneOptions();
[[nodiscard]] QCommandLineOption fromSaveOption();
/// Returns an error message, or an empty string.
[[nodiscard]] QString readFromSaveOption(const QCommandLineParser& parser, replay::AloneOptions& options);
[[nodiscard]] QString readAloneOptions(const QCommandLineParser& parser, replay::AloneOptions& options);

} // namespace stopline::app

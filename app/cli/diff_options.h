// The options of a comparison, for `stopline diff` and for a debugging run with --reference.
#pragma once

#include "replay/analyses/comparison/options.h"

#include <QCommandLineParser>

namespace stopline::app {

[[nodiscard]] QList<QCommandLineOption> diffOptions();
[[nodiscard]] QCommandLineOption referenceOption();
[[nodiscard]] QCommandLineOption noSecondJobsOption();
/// Reads diffOptions(). Returns what is wrong, or an empty string.
[[nodiscard]] QString readDiffOptions(const QCommandLineParser& parser, compare::Options& options);
/// Reads those options and referenceOption(), for a debugging run.
[[nodiscard]] QString readReferenceOptions(const QCommandLineParser& parser, compare::Options& options);

} // namespace stopline::app

// The options of a long history: those of `record --history`, and those of `replay` that extract a part of
// it.
#pragma once

#include "replay/debugger/job/history/history_options.h"

#include <QCommandLineParser>

namespace stopline::app {

[[nodiscard]] QList<QCommandLineOption> historyOptions();
[[nodiscard]] QList<QCommandLineOption> extractionOptions();

// These return what is wrong, or nothing.
[[nodiscard]] QString readHistoryOptions(const QCommandLineParser& parser, replay::HistoryOptions& options);
[[nodiscard]] QString readExtractionOptions(const QCommandLineParser& parser,
                                            replay::ExtractionOptions& options);

} // namespace stopline::app

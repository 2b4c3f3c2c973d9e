// The options of `stopline record` for the flight recorder.
#pragma once

#include "replay/debugger/job/recorder/flight_options.h"

#include <QCommandLineParser>

#include <optional>

namespace stopline::app {

[[nodiscard]] QList<QCommandLineOption> flightOptions();
/// Leaves `options` empty without --last. Returns an error message, or an empty string.
[[nodiscard]] QString readFlightOptions(const QCommandLineParser& parser,
                                        std::optional<replay::FlightOptions>& options);
/// Takes the value of --save. Returns what is wrong, or nothing.
[[nodiscard]] QString readSavedRanks(const QString& text, replay::FlightOptions& options);

} // namespace stopline::app

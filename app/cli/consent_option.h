#pragma once

#include <QCommandLineOption>

namespace stopline::app {

/// Returns the option --yes, for each command that can run another person's recording, or a job that cannot
/// be contained.
[[nodiscard]] QCommandLineOption consentOption();

} // namespace stopline::app

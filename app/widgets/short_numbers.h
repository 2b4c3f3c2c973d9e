#pragma once

#include <QString>

namespace stopline::app {

/// Rounds the floating-point numbers in a text to six digits. Integers and quoted strings stay.
[[nodiscard]] QString withShortNumbers(const QString& text);

} // namespace stopline::app

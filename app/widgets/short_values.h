#pragma once

#include <QString>

namespace stopline::app {

/// Returns a value for a narrow column: with short numbers, and without the words that gdb puts before the
/// contents of a container. "std::vector of length 2, capacity 2 = {1, 2}" becomes "[2] {1, 2}".
[[nodiscard]] QString shortValue(const QString& value);

} // namespace stopline::app

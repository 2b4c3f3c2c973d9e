// The variables of a Fortran module appear below one row. The session names that row "module NAME", and
// InspectorApi::openValue() accepts the same text as an expression.
#pragma once

#include <QString>

namespace stopline::app {

inline constexpr QStringView kModuleRowPrefix = u"module ";

[[nodiscard]] inline bool isModuleRow(const QString& rowName) {
    return rowName.startsWith(kModuleRowPrefix);
}

/// Returns the name of the row of this module. Fortran's names are in lower case there.
[[nodiscard]] inline QString moduleRowName(const QString& moduleName) {
    return kModuleRowPrefix.toString() + moduleName.toLower();
}

} // namespace stopline::app

#pragma once

#include <QString>

namespace stopline::replay {

/// The C type of a floating-point number or an integer of that size, for casts in gdb.
[[nodiscard]] inline QString cTypeName(bool isReal, std::size_t bytes) {
    if (isReal) {
        return bytes == 4 ? QStringLiteral("float") : QStringLiteral("double");
    }
    switch (bytes) {
    case 1:
        return QStringLiteral("char");
    case 2:
        return QStringLiteral("short");
    case 4:
        return QStringLiteral("int");
    default:
        return QStringLiteral("long");
    }
}

} // namespace stopline::replay

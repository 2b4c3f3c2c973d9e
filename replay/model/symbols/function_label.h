// These are the QString forms of debuginfo::functionLabel().
#pragma once

#include "gdbmi/debuginfo/function_labels.h"

#include <QString>

namespace stopline::replay {

/// See debuginfo::functionLabel().
[[nodiscard]] inline QString functionLabel(const std::string& name) {
    return QString::fromStdString(debuginfo::functionLabel(name));
}

[[nodiscard]] inline QString functionLabel(const QString& name) {
    return functionLabel(name.toStdString());
}

} // namespace stopline::replay

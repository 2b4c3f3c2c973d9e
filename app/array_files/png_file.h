#pragma once

#include "app/array_files/array_export.h"

namespace stopline::app {

/// Writes a heat map as in the Array panel, without axes. The result states its scale.
[[nodiscard]] Result<QString> writePng(const replay::WholeArray& whole, const QString& path,
                                       const ArrayExport::Proceed& proceed);

} // namespace stopline::app

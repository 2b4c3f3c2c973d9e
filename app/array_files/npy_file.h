// Writes NumPy's format, version 1.0. Its subscripts have the order of the program's, and count from 0.
#pragma once

#include "app/array_files/array_export.h"

namespace stopline::app {

/// `lengths` has the fastest range first. `layout` gives the type of the elements and the language.
[[nodiscard]] Result<QString> writeNpy(const replay::ArrayLayout& layout, QVector<qint64> lengths,
                                       QByteArrayView elements, const QString& path,
                                       const ArrayExport::Proceed& proceed);
/// An element that no rank has becomes NaN, or 0 among integers.
[[nodiscard]] Result<QString> writeNpy(const replay::WholeArray& whole, const QString& path,
                                       const ArrayExport::Proceed& proceed);

} // namespace stopline::app

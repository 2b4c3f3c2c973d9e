// The one way in which reports, exports and pictures reach the disk.
#pragma once

#include "gdbmi/mi/result.h"

#include <QIODevice>

#include <cstdint>
#include <functional>

namespace stopline::replay {

enum class OutputAccess : std::uint8_t { Usual, OwnerOnly };
/// Returns false to discard what it has written.
using OutputFiller = std::function<bool(QIODevice&)>;

/// Finds out before a long run whether writeOutput() could begin. In this file, an error's text is the bare
/// reason.
[[nodiscard]] Status checkOutput(const QString& path);

/// An earlier file stays until the new one is complete and on the disk. A source file or a program is never
/// replaced. A pipe or a device is written directly. Any thread may call it.
[[nodiscard]] Status writeOutput(const QString& path, const OutputFiller& fill,
                                 OutputAccess access = OutputAccess::Usual);
[[nodiscard]] Status writeOutput(const QString& path, const QByteArray& bytes,
                                 OutputAccess access = OutputAccess::Usual);

/// `fill` creates a directory under the temporary name that it gets. Only a complete one is named `path`.
[[nodiscard]] Status writeOutputDirectory(const QString& path,
                                          const std::function<Status(const QString&)>& fill);

} // namespace stopline::replay

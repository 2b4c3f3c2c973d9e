// The guard for every file whose name the user gives. It replaces only an empty file or one of the same kind,
// and only the owner can read what it writes. In this file, an error's text is the bare reason.
#pragma once

#include "gdbmi/base/tasks/result.h"
#include "replay/model/output/output_kind.h"

#include <QIODevice>

#include <functional>

namespace stopline::replay {

/// Returns false to discard what it has written.
using OutputFiller = std::function<bool(QIODevice&)>;

/// Returns true for a pipe, a character device, and a file that is one of our descriptors, such as
/// /dev/stdout. These are written directly, and never replaced.
[[nodiscard]] bool isOutputStream(const QString& path);

/// Fails if writing a file of this kind would destroy something else. It follows symbolic links.
[[nodiscard]] Status checkReplaceable(const QString& path, const OutputKind& kind);

/// Finds out before a long run whether writeOutput() could begin.
[[nodiscard]] Status checkOutput(const QString& path, const OutputKind& kind);

/// An earlier file stays until the new one is complete and on the disk. Its other hard links keep the earlier
/// contents. Any thread may call it.
[[nodiscard]] Status writeOutput(const QString& path, const OutputKind& kind, const OutputFiller& fill);
[[nodiscard]] Status writeOutput(const QString& path, const OutputKind& kind, const QByteArray& bytes);

/// Opens a log that is read while it grows. An earlier log is emptied at once. The caller owns the
/// descriptor.
[[nodiscard]] Result<int> openGrowingOutput(const QString& path, const OutputKind& kind);

/// `fill` creates a directory under the temporary name that it gets. Only a complete one is named `path`,
/// which must not exist.
[[nodiscard]] Status writeOutputDirectory(const QString& path,
                                          const std::function<Status(const QString&)>& fill);

} // namespace stopline::replay

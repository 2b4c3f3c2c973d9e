// What a core file says about itself, without gdb.
#pragma once

#include <QString>

namespace stopline::replay {

struct CorePlace {
    int rank = -1; ///< It is negative if the file has no environment that names it.
    int worldSize = -1;
};

[[nodiscard]] CorePlace readCorePlace(const QString& path);
/// It is positive if the file ends before one of its segments does.
[[nodiscard]] qint64 missingBytesOfCore(const QString& path);

} // namespace stopline::replay

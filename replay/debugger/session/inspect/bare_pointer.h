#pragma once

#include "replay/debugger/chains/pointer_target.h"

#include <QString>

namespace stopline::replay {

/// A pointer to numbers that was given as an array, without a range.
struct BarePointer {
    RankId rank;
    quint64 address = 0;
    quint64 elementBytes = 1;
    /// For a matrix class, this is the subscript of unknown length. `elementBytes` is then its stride.
    int axis = 0;
    qint64 first = 0; ///< This is the lower bound of that subscript.

    /// "p[0:160]" if the target is a live heap block that begins at this pointer. Otherwise empty.
    [[nodiscard]] QString sliceOf(const PointerTarget& target) const;
};

} // namespace stopline::replay

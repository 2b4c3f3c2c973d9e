#pragma once

#include "replay/debugger/session/inspect/whole_array.h"

#include <QString>

#include <optional>

namespace stopline::app {

struct ArrayMark {
    replay::ArrayPoint point{}; ///< of a ghost cell: the nearest one that is drawn
    QString text;
};

/// An element of one rank's array.
struct SelectedCell {
    RankId rank{0};
    QString subscripts; ///< "[2][5]" or "(6,3)"

    [[nodiscard]] std::optional<qint64> elementIn(const replay::ArrayData& array) const;
    [[nodiscard]] std::optional<ArrayMark> markIn(const replay::WholeArray& whole) const;
};

} // namespace stopline::app

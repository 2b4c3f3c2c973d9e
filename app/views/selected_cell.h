#pragma once

#include "replay/debugger/session/inspect/whole_array.h"

#include <QString>

#include <optional>

namespace stopline::app {

struct ArrayMark {
    replay::ArrayPoint point{}; ///< For a ghost cell, it is the nearest point that is drawn.
    QString text;
};

/// An element of one rank's array.
struct SelectedCell {
    RankId rank{0};
    QString subscripts; ///< It is a text such as "[2][5]" or "(6,3)".

    [[nodiscard]] std::optional<qint64> elementIn(const replay::ArrayData& array) const;
    [[nodiscard]] std::optional<ArrayMark> markIn(const replay::WholeArray& whole) const;
};

} // namespace stopline::app

#pragma once

#include <QStringList>

namespace stopline::compare {

/// Returns a text such as "a.c:1, a.c:2, a.c:3 and 286 more", for one note in place of many.
[[nodiscard]] inline QString shortListText(const QStringList& items) {
    constexpr qsizetype kMostItems = 3;
    if (items.size() <= kMostItems + 1) {
        return items.join(u", ");
    }
    return items.first(kMostItems).join(u", ") +
           QStringLiteral(" and %1 more").arg(items.size() - kMostItems);
}

} // namespace stopline::compare

#pragma once

#include <QAbstractButton>

namespace stopline::app {

/// Fixes the width of a button for the longest of `labels`, so that a new label does not move its neighbours
/// under the pointer.
inline void fixWidthFor(QAbstractButton& button, const QStringList& labels) {
    const QString present = button.text();
    int width = 0;
    for (const QString& label : labels) {
        button.setText(label);
        width = std::max(width, button.sizeHint().width());
    }
    button.setText(present);
    button.setFixedWidth(width);
}

} // namespace stopline::app

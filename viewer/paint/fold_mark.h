#pragma once

#include "viewer/model/row_order.h"

#include <QColor>
#include <QRectF>

class QPainter;

namespace stopline::viewer {

/// Draws a triangle in the centre of `area`. It points right for a folded row, and down for an unfolded one.
void drawFoldMark(QPainter& painter, const QRectF& area, RowRole role, const QColor& colour);

} // namespace stopline::viewer

#pragma once

#include "viewer/model/diagram_types.h"

#include <QColor>
#include <QRectF>

class QPainter;

namespace stopline::viewer {

/// Draws the icon in one colour, centred in `area` and as large as its shorter side.
void drawStateIcon(QPainter& painter, StateIcon icon, const QRectF& area, const QColor& colour);

} // namespace stopline::viewer

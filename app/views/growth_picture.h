#pragma once

#include "replay/analyses/explain/answer/growth_plot.h"

#include <QImage>
#include <QWidget>

namespace stopline::app {

/// Draws the plot in the colours and the resolution of the widget that shows it.
[[nodiscard]] QImage growthPicture(const explain::GrowthPlot& plot, const QWidget& owner);

} // namespace stopline::app

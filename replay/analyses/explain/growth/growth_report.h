// The sentence and the plot of a blow-up.
#pragma once

#include "replay/analyses/explain/answer/growth_plot.h"
#include "replay/analyses/explain/growth/onset_search.h"

namespace stopline::replay {

/// `shift` is 1 if the element is written before the first call of a step, and so belongs to the next one.
[[nodiscard]] explain::GrowthPlot plotOf(const BlowUp& found, const growth::Element& element, int shift);
[[nodiscard]] QString claimOf(const BlowUp& found, const explain::GrowthPlot& plot, const QString& subject);

} // namespace stopline::replay

// The parts that all report pages share.
#pragma once

#include "replay/analyses/checks/report/report.h"

namespace stopline::replay {

/// Returns everything up to the page's heading and the job's command.
[[nodiscard]] QString htmlHead(const QString& title, const QStringList& command);
[[nodiscard]] QString htmlText(const QString& text);
[[nodiscard]] QString sourceExcerpt(const FindingSource& source);
/// `number` makes its anchor.
[[nodiscard]] QString findingSection(const CheckReport& report, const Finding& finding, int number);

} // namespace stopline::replay

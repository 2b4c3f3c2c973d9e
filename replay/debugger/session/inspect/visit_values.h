// The values at past visits as numbers, text and CSV.
#pragma once

#include "replay/debugger/session/api/past_values_api.h"

namespace stopline::replay {

/// There is no result for a value that is missing or is not a number.
[[nodiscard]] std::optional<double> numberOf(const seek::VisitValue& value);
/// A missing value is its reason in angle brackets.
[[nodiscard]] QString visitValueText(const seek::VisitValue& value);
/// "halo.c:20"
[[nodiscard]] QString visitedLineText(const seek::VisitSummary& summary);
/// Errors, missing values, doubts, and the line that was used instead of one without code.
[[nodiscard]] QStringList visitNotes(const PastValues& values);

/// `proceed` gets a percentage, and returns false to cancel.
using CsvWriter = std::function<Status(const QString& path, const std::function<bool(int)>& proceed)>;
/// The writer has its own copy of the values, so it may run on any thread.
[[nodiscard]] CsvWriter visitCsvWriter(const PastValues& values);

} // namespace stopline::replay

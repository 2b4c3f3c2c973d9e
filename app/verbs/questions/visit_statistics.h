#pragma once

#include "replay/debugger/session/api/past_values_api.h"

#include <QJsonArray>

namespace stopline::app {

/// These two return one entry for each expression of a summary. Both are empty for other answers.
[[nodiscard]] QStringList statisticsLines(const replay::VisitQuery& query, const replay::RankVisits& rank);
[[nodiscard]] QJsonArray statisticsJson(const replay::VisitQuery& query, const replay::RankVisits& rank);

} // namespace stopline::app

#pragma once

#include "replay/session/api/origin_api.h"

namespace stopline::replay {

class RankTable;
class SearchOperation;
class VariableInspector;

/// As OriginApi::findTarget().
Status findPointerTarget(const RankTable& ranks, SearchOperation& search, VariableInspector& inspector,
                         RankId rank, const QString& expression, const OriginApi::TargetHandler& handler);

} // namespace stopline::replay

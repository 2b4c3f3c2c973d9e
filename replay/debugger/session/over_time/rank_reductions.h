// Combines the ranks' parts of `allsum`, `allmin`, `allmax` and `allcount`.
#pragma once

#include "replay/debugger/session/api/uses.h"
#include "replay/protocol/state_protocol.h"

#include <span>

namespace stopline::replay {

/// Returns true if the text calls one of these names. The program can still have its own meaning for it.
[[nodiscard]] bool mayReduceOverRanks(const QString& expression);

/// The parts must be numbers, and there must be one. A minimum or maximum is NaN only if all parts are.
[[nodiscard]] seek::VisitValue reduceOverRanks(states::OverRanks how,
                                               std::span<const seek::VisitValue> parts);

/// The readings of some ranks at one moment.
using MomentReadings = std::vector<states::Reading>;
/// It has a value for each of those readings.
using MomentValues = std::vector<seek::VisitValue>;

/// Gives the expression's values. Each moment has a reading for each of `ranks`.
Task<std::vector<MomentValues>> valuesOfReadings(QString expression, QVector<RankId> ranks,
                                                 std::vector<MomentReadings> moments);

/// Replaces each reduction over the ranks by its present value, so that a rank can evaluate the rest.
/// `function` selects each rank's frame, as for evaluateAcross(). `asked` is the rank that knows the
/// program's names.
Task<QString> withReducedRanks(Uses<RankApi, InspectorApi> session, RankId asked, QString function,
                               QString expression);

} // namespace stopline::replay

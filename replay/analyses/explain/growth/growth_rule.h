// Where a blow-up began. See resources/docs/internals/growth.md.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"
#include "replay/debugger/chains/nan_list.h"

namespace stopline::replay {

// These put their verdict first if they find a blow-up, and return it. Otherwise they return null. They never
// fail, and do nothing if there is such a verdict already.

/// Starts from the operands of a trail's last link, such as the test before an abort.
Task<explain::Verdict*> explainGrowth(Inquest& inquest, Trail tested);
/// Does the same for an operation that makes a NaN or an infinity, or for the first of a list.
Task<explain::Verdict*> explainGrowthBeforeNan(Inquest& inquest, Trail operation);
Task<explain::Verdict*> explainGrowthBeforeNan(Inquest& inquest, NanList nans);
/// Starts from the data that a rank has received. It needs no debug information.
Task<explain::Verdict*> explainGrowthOfMessages(Inquest& inquest, RankId rank);

/// A growth before the run's first NaN, or in messages, is only a fact. This makes it a lead if the symptom
/// depends on its statement, and otherwise puts it behind the leads.
Task<> tieGrowthToSymptom(Inquest& inquest);
/// Only a growth that is a lead counts.
[[nodiscard]] bool hasGrowth(const Inquest& inquest);
/// Returns the branch at the end of a trail, as an effect.
[[nodiscard]] explain::Step testStep(const Trail& branch);

} // namespace stopline::replay

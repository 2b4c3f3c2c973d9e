// The last test of the program before a failure, and the exception that lies between them.
#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

/// Adds a lead at the last test that has led to the place. `outcome` names what has happened there.
Task<> followLastTest(Inquest& inquest, RankId rank, const seek::ExecutedPlace& place,
                      const QString& outcome);
/// Adds that test, and the origins of its operands, to the inputs of a verdict.
Task<> addLastTest(Inquest& inquest, explain::Verdict& verdict, RankId rank,
                   const seek::ExecutedPlace& place);

/// Adds an exception shortly before a failure as a fact, and the test that has led to it as a lead.
Task<> followLastThrow(Inquest& inquest, RankId rank, const seek::ExecutedPlace& failed);
/// Does the same if the rank makes this call because of an exception, and returns true in that case.
Task<bool> followOpenThrow(Inquest& inquest, CallRef call);

} // namespace stopline::replay

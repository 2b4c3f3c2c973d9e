#pragma once

#include "replay/analyses/explain/inquest/trail.h"

namespace stopline::replay {

/// Use it for two ranks that leave one branch in different ways. It follows the deciding value on both, and
/// adds the statement at which they begin to differ.
Task<> addPartingOfValues(Inquest& inquest, explain::Verdict& verdict, Trail one, Trail other);

} // namespace stopline::replay

#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/chains/pointer_target.h"

namespace stopline::replay {

class SearchOperation;
class VariableInspector;

/// Finds the block of memory that a pointer of a stopped rank points to.
Task<PointerTarget> findPointerTarget(const SearchOperation& search, VariableInspector& inspector,
                                      RankId rank, const QString& expression);

} // namespace stopline::replay

#pragma once

#include "tracelib/preload/features/checks/memory.h"
#include "tracelib/preload/features/checks/type_facts.h"

namespace stopline::preload {

/// Logs the large elements that a rank adds to a sum of signed integers, or that it gets as the `result`.
/// From those the debugger finds an overflow; see trace::kSummandShare.
void logSummands(const CheckedCall& call, bool result, TypeCatalog& types, const ProcessMemory& memory,
                 Reporter& reporter);

} // namespace stopline::preload

#pragma once

#include "tracelib/preload/features/checks/memory.h"
#include "tracelib/preload/features/checks/type_facts.h"

namespace stopline::preload {

/// Logs the name of a file that the call opens, or the bytes of the file that it reads or writes. Accesses
/// through the shared file pointer are left out.
void logFileCall(const CheckedCall& call, TypeCatalog& types, const ProcessMemory& memory,
                 Reporter& reporter);

} // namespace stopline::preload

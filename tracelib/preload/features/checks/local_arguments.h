// Checks of the arguments of local functions, of which MPI reports only an error class.
#pragma once

#include "tracelib/preload/features/checks/checks.h"

namespace stopline::preload {

struct LocalFault {
    char text[200]; ///< This is a sentence, or empty if the arguments are valid.
};

/// The handles of the call must be valid.
[[nodiscard]] LocalFault findLocalFault(LocalRule rule, const LoggedCall& call);

} // namespace stopline::preload

#pragma once

#include "replay/seeker/questions/memory/problem_report.h"

namespace stopline::memory {

struct StretchResult {
    Ending ending;
    bool hasOmissions = false; ///< code of the program ran in threads without checks
};

/// Finds the data races of a stretch, and adds its gaps to the summary.
StretchResult searchRaces(Stretch& stretch, const Publish& publish, Summary& summary);

} // namespace stopline::memory

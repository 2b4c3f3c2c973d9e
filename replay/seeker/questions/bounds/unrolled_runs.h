#pragma once

#include "replay/seeker/questions/bounds/site_catalog.h"

namespace stopline::bounds {

/// Sets the runs of one function's sites. A single access has one only if it is a vector.
void findUnrolledRuns(std::vector<Site>& sites, const seek::ProgramImage& image);

} // namespace stopline::bounds

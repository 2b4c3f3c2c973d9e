// The Python lines of call sites. A site is a hash of its line, so it means the same in every rank and run.
#pragma once

#include "replay/model/recording/recording_file.h"
#include "tracelib/format/control/python_control.h"

namespace stopline::replay {

using PythonSites = std::map<std::uint64_t, SiteText>;

/// Adds the sites that a rank's value log defines.
void addPythonSites(std::string_view values, PythonSites& sites);

} // namespace stopline::replay

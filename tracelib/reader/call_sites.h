// Finds the code addresses of the calls in a rank's recording.
#pragma once

#include "tracelib/reader/reader.h"

#include <set>

namespace stopline::trace {

/// Returns the addresses of all calls in the image. It decodes the events only if the dictionary is full.
[[nodiscard]] std::set<std::uint64_t> callSitesOf(const RankImage& image);
/// Returns false if a dictionary of this size cannot be full, so that it names all call sites.
[[nodiscard]] bool blocksMayNameSites(std::size_t dictionaryBytes);

} // namespace stopline::trace

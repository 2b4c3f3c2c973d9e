#pragma once

#include "replay/seeker/mechanisms/probe/inquiry.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// The live rank stands at the end of its last segment: it has failed, or is inside a call. For the rest of
/// the query, a probe that ends that segment with another stack throws a Divergence.
void expectLiveStack(Inquiry& inquiry, ProgramImage& image);

/// Notes that the probe has ended elsewhere than the live rank, and throws.
[[noreturn]] void missLiveStop(Probe& probe, const std::string& reason, Address site);

/// "solver.c:12" for a return address, or an empty text.
[[nodiscard]] std::string lineOfSite(ProgramImage& image, Address site);

} // namespace stopline::seek

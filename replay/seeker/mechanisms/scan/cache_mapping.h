#pragma once

#include "replay/seeker/mechanisms/probe/replays.h"
#include "tracelib/format/control/memory_control.h"

namespace stopline::scan {

/// This host cannot run translated code.
struct NoTranslation : seek::SearchError {
    using SearchError::SearchError;
};

/// The addresses in the preload library that translated code needs. Throws NoTranslation.
[[nodiscard]] const trace::MemoryControl& libraryFacts(seek::Inquiry& inquiry, const seek::Replays& replays);

/// Maps the code cache and the streams in a probe that stands anywhere. Its heap stays as it is.
void mapCodeCache(seek::Probe& probe, const trace::MemoryControl& library);

/// Where the probe has mapped its trace::PastControl.
[[nodiscard]] seek::Address pastControlOf(seek::Probe& probe);

} // namespace stopline::scan

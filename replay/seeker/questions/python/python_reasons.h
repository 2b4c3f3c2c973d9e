#pragma once

#include "replay/seeker/questions/python/observed_replay.h"

namespace stopline::seek {

/// Answers `why` for a Python line.
[[nodiscard]] LineReasons findPythonReasons(Inquiry& inquiry, const HistorySearch& search,
                                            const Window& whole, const WhyRequest& request);

} // namespace stopline::seek

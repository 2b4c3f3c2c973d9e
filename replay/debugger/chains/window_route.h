// From an element of a window to the ranks that can have written it.
#pragma once

#include "replay/debugger/chains/origin_chain.h"

namespace stopline::replay {

/// The searches to try, the most likely first. `rank` has seen the value at its event `seen`. Empty if the
/// recording lacks the window's creation.
[[nodiscard]] QVector<OriginChoice> windowSources(const Timeline& timeline, RankId rank, EventIndex seen,
                                                  const seek::WindowElement& element, const Scalar& scalar);

} // namespace stopline::replay

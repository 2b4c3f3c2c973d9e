// Tells from the recorded calls which argument a finding is about.
#pragma once

#include "replay/debugger/chains/origin_chain.h"
#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

/// Returns the argument of a refused call whose value MPI does not allow: a null handle, a count, a peer, a
/// root or a tag. It returns nothing for other faults, such as a null buffer.
[[nodiscard]] std::optional<OriginChoice> invalidArgumentOf(const Timeline& timeline, CallRef call,
                                                            const QVector<OriginChoice>& arguments);

/// Returns true if the argument of `call` is its tag or its root, and `partner` has another one.
[[nodiscard]] bool isUnmatchedTagOrRoot(const Timeline& timeline, CallRef call, CallRef partner,
                                        const OriginChoice& argument);

} // namespace stopline::replay

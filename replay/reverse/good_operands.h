#pragma once

#include "replay/reverse/origin_chain.h"

namespace stopline::replay {

/// Gives the choices of a chain their values in the chain of a good run, which has followed the same way.
/// `differs` judges two finite numbers.
void compareOperands(OriginChain& chain, const OriginChain& good,
                     const std::function<bool(double good, double bad)>& differs);

/// The first term after which a sum differs from that of the good run, from 1; 0 if there is none.
[[nodiscard]] quint64 firstDifferingTerm(const OriginChain& chain, const OriginChain& good,
                                         const std::function<bool(double good, double bad)>& differs);

} // namespace stopline::replay

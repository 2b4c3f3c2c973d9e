#pragma once

#include "replay/debugger/chains/origin_chain.h"

namespace stopline::replay {

/// Its name without subscripts; empty for nameless memory.
[[nodiscard]] QString arrayOf(const OriginChoice& choice);

/// Gives the choices of a chain their values in the chain of a good run, which has followed the same way.
/// `differs` judges two finite numbers.
void compareOperands(OriginChain& chain, const OriginChain& good, bool sameStatement,
                     const std::function<bool(double good, double bad)>& differs);

/// For one execution of the same code, where memory has got other names in the good run. Elements of one
/// array are not paired. True if an operand then differs.
bool pairByPosition(OriginChain& chain, const OriginChain& good,
                    const std::function<bool(double good, double bad)>& differs);

/// For the same element in a run of another layout, where subscripts say nothing. Equal values of one array
/// are paired first. An integer does not count as the differing operand of a real number.
void pairByArray(OriginChain& chain, const OriginChain& good,
                 const std::function<bool(double good, double bad)>& differs);

/// Each operand of the last link has been paired and compared. Two valid addresses cannot be.
[[nodiscard]] bool hasComparedAll(const OriginChain& chain, const OriginChain& good);
/// An operand is such an address.
[[nodiscard]] bool computesWithAddresses(const OriginChain& chain);
/// For a link that does not correspond to that of the good run. Branches and addresses stay.
void forgetGoodOperands(OriginChain& chain);

/// For a link none of whose operands exceeds the tolerance. Accepts those that are off by enough to explain
/// the difference of its value.
[[nodiscard]] std::function<bool(double good, double bad)> explainsLastLink(const OriginChain& chain,
                                                                            const OriginChain& good);

/// Two functions have stored the last values, so the terms of their sums do not correspond.
[[nodiscard]] bool endInOtherFunctions(const OriginChain& chain, const OriginChain& good);

/// The first term after which a sum differs from that of the good run, from 1; 0 if there is none. One of the
/// runs can lack that term.
[[nodiscard]] quint64 firstDifferingTerm(const OriginChain& chain, const OriginChain& good,
                                         const std::function<bool(double good, double bad)>& differs);

} // namespace stopline::replay

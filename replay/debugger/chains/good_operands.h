// Pairs the operands of a chain with those of a good run's chain, and compares them.
#pragma once

#include "replay/debugger/chains/origin_chain.h"

namespace stopline::replay {

/// Returns the operand's name without subscripts. It is empty for nameless memory.
[[nodiscard]] QString arrayOf(const OriginChoice& choice);

/// Gives the choices of a chain their values in the chain of a good run, which has followed the same way.
/// `differs` judges two finite numbers.
void compareOperands(OriginChain& chain, const OriginChain& good, bool sameStatement,
                     const std::function<bool(double good, double bad)>& differs);

/// Pairs the operands of one execution of the same code, where memory has other names in the good run.
/// Elements of one array are not paired. Returns true if an operand then differs.
bool pairByPosition(OriginChain& chain, const OriginChain& good,
                    const std::function<bool(double good, double bad)>& differs);

/// Pairs the operands of the same element in a run of another layout, where subscripts say nothing. Equal
/// values of one array are paired first. An integer does not count as the differing operand of a real number.
void pairByArray(OriginChain& chain, const OriginChain& good,
                 const std::function<bool(double good, double bad)>& differs);

/// Returns true if each operand of the last link has been paired and compared. Two valid addresses cannot be
/// compared.
[[nodiscard]] bool hasComparedAll(const OriginChain& chain, const OriginChain& good);
/// Returns true if an operand is such an address.
[[nodiscard]] bool computesWithAddresses(const OriginChain& chain);
/// Call it for a link that does not correspond to that of the good run. Branches and addresses stay.
void forgetGoodOperands(OriginChain& chain);

/// Returns a test for a link none of whose operands exceeds the tolerance. It accepts the operands that are
/// off by enough to explain the difference of the link's value.
[[nodiscard]] std::function<bool(double good, double bad)> explainsLastLink(const OriginChain& chain,
                                                                            const OriginChain& good);

/// Returns true if different functions have stored the last values, so the terms of their sums do not
/// correspond.
[[nodiscard]] bool endInOtherFunctions(const OriginChain& chain, const OriginChain& good);

/// The first term after which a sum differs from that of the good run, from 1; 0 if there is none. One of the
/// runs can lack that term.
[[nodiscard]] quint64 firstDifferingTerm(const OriginChain& chain, const OriginChain& good,
                                         const std::function<bool(double good, double bad)>& differs);

} // namespace stopline::replay

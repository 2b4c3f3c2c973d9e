// Translates DWARF expressions to terms.
#pragma once

#include "replay/seeker/mechanisms/expression/location.h"

#include <span>

namespace stopline::expression {

/// What an expression can refer to. The functions may throw Unsupported.
struct DwarfContext {
    const CodePoint& point;
    Term object; ///< the address of the value whose type has the expression
    std::function<Term()> frameBase;
    std::function<Term()> frameAddress;
    std::function<Term(Dwarf_Die variable)> valueOf;
};

/// `attribute` holds the operations; it is null for a rule of the unwinder. Throws Unsupported.
[[nodiscard]] StorageTerm translateDwarf(std::span<Dwarf_Op> operations, Dwarf_Attribute* attribute,
                                         const DwarfContext& context);
/// The result of an expression that computes a number.
[[nodiscard]] Term numberIn(const StorageTerm& result);

} // namespace stopline::expression

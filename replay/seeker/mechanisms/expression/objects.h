// Variables and their parts: members, elements and the targets of pointers.
#pragma once

#include "replay/seeker/mechanisms/expression/location.h"

namespace stopline::expression {

struct FortranArray;

/// The functions throw Unsupported if the type does not suit them.
struct Object {
    Dwarf_Die type;
    StorageTerm storage;
    std::size_t usedDimensions = 0; ///< of a C array

    [[nodiscard]] Term value() const;
    [[nodiscard]] bool isPointer() const;
    /// The target of a pointer or reference.
    [[nodiscard]] Object target() const;
    /// Also finds a member of a base class. Returns nothing if there is no such member.
    [[nodiscard]] std::optional<Object> member(std::string_view name) const;
    /// The object must be a pointer, a C array, a std::vector or a std::array.
    [[nodiscard]] Object element(const Term& index, const CodePoint& point) const;
    [[nodiscard]] FortranArray fortranArray(const CodePoint& point) const;
    /// The object must be a std::vector.
    [[nodiscard]] Term size() const;
    /// The number of subscripts that it takes; 0 for a pointer.
    [[nodiscard]] std::size_t dimensions() const;
    /// The object must be a C array, a std::vector or a std::array.
    [[nodiscard]] Term length(const CodePoint& point) const;
};

struct Dimension {
    Term lower;
    Term upper;
    Term stride = {}; ///< in bytes
    /// It fails with the reason if the bounds of a user's class may include more than its elements.
    Term isUnpadded = Term::word(1);

    [[nodiscard]] Term extent() const;
    /// Returns the distance from the first element, in bytes. The term fails outside the bounds.
    [[nodiscard]] Term offsetOf(const Term& subscript) const;
};

struct FortranArray {
    Object first; ///< The first element.
    std::vector<Dimension> dimensions;
    Term exists = Term::word(1); ///< it is allocated or associated
};

/// Converts a number to a word. The term fails for a real number.
[[nodiscard]] Term asSubscript(const Term& number);

} // namespace stopline::expression

// The conversions and the pointer arithmetic of C and C++. The functions throw Unsupported.
#pragma once

#include "replay/seeker/mechanisms/expression/scope.h"

namespace stopline::expression {

/// The array in which an accessor finds its elements.
struct IndexedMemory {
    Term start;
    Term bytes; ///< It fails for a pointer.
};

/// A type to which a cast converts.
struct CastType {
    NumberType number;
    bool isBool = false;

    [[nodiscard]] static CastType of(Dwarf_Die type);
    [[nodiscard]] Term convert(const Term& value) const;
};

[[nodiscard]] bool isNumberType(Dwarf_Die type);
[[nodiscard]] bool isPointerOrArray(const Operand& operand);
/// The object has a class that is neither a std::vector, a std::array nor a smart pointer.
[[nodiscard]] bool hasOwnSubscripts(const Object& object);

[[nodiscard]] Term operandValue(const Operand& operand, bool allowsPointer = false);
[[nodiscard]] Object operandObject(const Operand& operand);
/// An element at a pointer, or in an array, a std::vector or a std::array.
[[nodiscard]] Object elementOf(const Operand& array, const Term& index, const Scope& scope);
/// The object that has `member`. The syntax does not tell `.` from `->`, so pointers are followed.
[[nodiscard]] Object ownerOf(const Operand& operand, std::string_view member);
/// Converts an argument or a result to its declared type. A value that needs no conversion keeps its place.
[[nodiscard]] Object initialised(Dwarf_Die type, const Operand& value, const Scope& scope);

/// The result fails with `otherwise` unless `condition` holds.
[[nodiscard]] Operand providedThat(Operand operand, const Term& condition, const std::string& otherwise);
/// The value of ?:. It fails in a branch that has no value.
[[nodiscard]] Operand chosen(const Term& condition, const std::optional<Operand>& ifTrue,
                             const std::optional<Operand>& ifFalse);

} // namespace stopline::expression

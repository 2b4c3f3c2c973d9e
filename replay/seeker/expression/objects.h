// Variables and their parts: members, elements and the targets of pointers.
#pragma once

#include "replay/seeker/expression/compiler.h"
#include "replay/seeker/expression/location.h"

namespace stopline::expression {

/// The functions throw Unsupported if the type does not suit them.
struct Object {
    Dwarf_Die type;
    Locator locate;
    std::size_t usedDimensions = 0; ///< of a C array

    [[nodiscard]] Evaluator value() const;
    [[nodiscard]] bool isPointer() const;
    /// The target of a pointer or reference.
    [[nodiscard]] Object target() const;
    /// Also of a base class. Nothing if there is no such member.
    [[nodiscard]] std::optional<Object> member(std::string_view name) const;
    /// Of a pointer, a C array, a std::vector or a std::array.
    [[nodiscard]] Object element(const Evaluator& index, const CodePoint& point) const;
    [[nodiscard]] Object fortranElement(const std::vector<Evaluator>& indices, const CodePoint& point) const;
    /// Of a std::vector.
    [[nodiscard]] Evaluator size() const;
    /// The number of subscripts that it takes; 0 for a pointer.
    [[nodiscard]] std::size_t dimensions() const;
    /// Of a C array, a std::vector or a std::array.
    [[nodiscard]] Evaluator length(const CodePoint& point) const;
    /// `dimension` counts from 0.
    [[nodiscard]] Evaluator fortranBound(std::size_t dimension, bool upper, const CodePoint& point) const;
};

/// Nothing if the expression computes a value. Throws Unsupported.
[[nodiscard]] std::optional<Object> compileObject(const std::string& text, const Scope& scope);

} // namespace stopline::expression

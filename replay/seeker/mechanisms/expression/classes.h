// The types and objects of C++, as accessors need them. The functions throw Unsupported.
#pragma once

#include "replay/seeker/mechanisms/expression/objects.h"

#include <functional>

namespace stopline::expression {

[[nodiscard]] bool isReference(Dwarf_Die type);
/// The types may come from different units.
[[nodiscard]] bool isSameType(Dwarf_Die one, Dwarf_Die other);
/// `name` is that of a class or template with its scopes, but without template arguments.
[[nodiscard]] bool isClassNamed(Dwarf_Die type, std::string_view name);
/// The type is a std::vector or a std::array.
[[nodiscard]] bool isVectorOrArray(Dwarf_Die type);
/// Splits a name such as "Matrix<double, 3, 3>". Compilers omit the entries of many template arguments.
[[nodiscard]] std::vector<std::string_view> templateArgumentsOf(std::string_view name);
/// Returns the first entry that `accepts`, among those outside classes and functions. The unit of `near` is
/// searched first, and then the others of its file.
[[nodiscard]] std::optional<Dwarf_Die> findInProgram(Dwarf_Die near,
                                                     const std::function<bool(Dwarf_Die)>& accepts);

/// A reference stands for its target.
[[nodiscard]] Object followed(const Object& object);
/// Visits an object and its base classes until `visit` returns true. A class that the unit only declares is
/// taken from another unit.
bool findInLineage(const Object& object, const std::function<bool(const Object&)>& visit);
/// As Object::member(), but also for classes that the unit only declares.
[[nodiscard]] std::optional<Object> memberOf(const Object& object, std::string_view name);
/// The pointer inside a std::unique_ptr or std::shared_ptr. Nothing for other types.
[[nodiscard]] std::optional<Object> ownedPointerOf(const Object& object);

} // namespace stopline::expression

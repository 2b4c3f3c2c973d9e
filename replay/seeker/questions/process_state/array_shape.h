#pragma once

#include "replay/seeker/mechanisms/expression/location.h"

namespace stopline::verify {

/// What DWARF expressions may refer to.
struct Surroundings {
    expression::CodePoint point = {};
    expression::ThreadView thread = {};
    bool fortran = false;
};

struct Axis {
    std::int64_t first = 0;
    std::int64_t length = 0; ///< It is zero if the length is unknown.
    std::int64_t stride = 0; ///< in bytes
};

/// A Fortran allocatable or array pointer. Its first word is the address of the data.
[[nodiscard]] bool isDescriptor(Dwarf_Die type);
/// The dimensions of the array or descriptor at an address, as they are declared. Empty if they are unknown.
[[nodiscard]] std::vector<Axis> axesOf(Dwarf_Die type, std::uint64_t address, const Surroundings& around);
/// The bytes of an object, of a descriptor only its pointer. 0 if that is unknown.
[[nodiscard]] std::uint64_t bytesOf(Dwarf_Die type, std::uint64_t address, const Surroundings& around);
/// How far an array with negative strides reaches below its first element.
[[nodiscard]] std::uint64_t bytesBeforeFirst(const std::vector<Axis>& axes);
/// Returns a text such as "[2][7]" or "(8,3)". `offset` counts from the first element, and afterwards from
/// the named one.
[[nodiscard]] std::string subscriptsAt(const std::vector<Axis>& axes, std::int64_t& offset, bool fortran);

} // namespace stopline::verify

// Static variables that GCC describes wrongly, or not at all.
#pragma once

#include "replay/seeker/mechanisms/names/resolver.h"

namespace stopline::names {

/// GCC describes a static variable that only an OpenMP region uses as a constant, and one that a region
/// declares as an automatic variable. This adds the address of its symbol, or drops it if that is uncertain.
[[nodiscard]] Meaning withTrueAddress(const Viewpoint& from, Meaning local);
/// A unit lacks the static members that it does not use, so this reads the class's source.
[[nodiscard]] bool declaresStaticMember(Dwarf_Die type, std::string_view name);
/// The linker's address of a variable whose location is just that.
[[nodiscard]] std::optional<std::uint64_t> fixedAddressOf(Dwarf_Die variable);

} // namespace stopline::names

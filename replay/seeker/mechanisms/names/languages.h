// The rules of each language, behind resolve().
#pragma once

#include "replay/seeker/mechanisms/names/resolver.h"

namespace stopline::names {

[[nodiscard]] Meaning resolveInC(const Viewpoint& from, std::string_view name);
[[nodiscard]] Meaning resolveInFortran(const Viewpoint& from, std::string_view name);
/// Returns the meaning of the declarations outside of functions that one step of a search has found.
[[nodiscard]] Meaning meaningOfGlobals(const Entries& found);

} // namespace stopline::names

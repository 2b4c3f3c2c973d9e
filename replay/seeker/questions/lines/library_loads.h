// After dlclose, another library can take the addresses of the closed one.
#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// The code lies in a library that a program which calls dlclose has loaded during its history.
[[nodiscard]] bool mayReplaceLibrary(const HistorySearch& search, Address code);
/// For such code, the part of a window since its library was last loaded. It adds a doubt about the rest.
[[nodiscard]] Window sinceLastLoad(Inquiry& inquiry, const HistorySearch& search, Address code, Window whole);

} // namespace stopline::seek

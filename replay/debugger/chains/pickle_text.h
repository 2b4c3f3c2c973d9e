#pragma once

#include <QString>

#include <string_view>

namespace stopline::replay {

/// The objects in one or more pickles of protocol 2 to 5, on one line. None of their code runs: an instance
/// is shown as the call that would make it. Empty unless the bytes are complete pickles of moderate size.
[[nodiscard]] QString pickleText(std::string_view bytes, qsizetype mostValues);

} // namespace stopline::replay

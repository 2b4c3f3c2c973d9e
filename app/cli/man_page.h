#pragma once

#include <QString>

namespace stopline::app {

/// Returns stopline(1) in roff format, from the table of subcommands. The build writes it to stopline.1.
[[nodiscard]] QString manPage();

} // namespace stopline::app

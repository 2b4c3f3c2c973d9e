// The exit codes of a script.
#pragma once

namespace stopline::app {

inline constexpr int kScriptOk = 0;
inline constexpr int kScriptFailed = 1;
inline constexpr int kScriptWrong = 2; ///< The script or the command line is invalid.
inline constexpr int kScriptTimedOut = 3;

} // namespace stopline::app

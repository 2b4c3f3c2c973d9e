// How the debugger starts the agent as the supervisor of a contained job, and how it learns of a failure.
#pragma once

namespace stopline::containment {

/// stopline-agent --contain STORE REPORT COMMAND...
inline constexpr const char* kContainOption = "--contain";

/// The exit code, together with a report, if this host does not let the supervisor work.
inline constexpr int kCannotContain = 124;

} // namespace stopline::containment

// A loop over blocks of steps makes the same calls as a time loop with stages. Only their counters differ.
#pragma once

#include "gdbmi/source/source_file.h"
#include "replay/debugger/session/steps/source_loops.h"

#include <QString>

#include <span>

namespace stopline::replay {

/// `code` must be in lower case.
[[nodiscard]] bool namesSteps(const QString& code);
[[nodiscard]] SourceLoop::Counts countsOfPythonHead(const QString& code);
/// Sets SourceLoop::counts from each loop's head and from the increments in its body.
void readCounters(const source::SourceFile& file, std::span<SourceLoop> loops);

} // namespace stopline::replay

// Compiles a breakpoint's condition for patching/stubs.py, and the filters of probes.
#pragma once

#include "gdbmi/debuginfo/process_image.h"
#include "replay/seeker/mechanisms/probe/filter_stub.h"
#include "replay/seeker/mechanisms/probe/loop_copy.h"

#include <span>
#include <string>

namespace stopline::condition {

/// `words` are PID COUNTER CONDITION FILE LINE, and then SITE ORIGIN for each address of the breakpoint.
/// Unless LINE is 0, it chooses among the functions that are inlined at a site.
/// The process must be stopped, without breakpoints in its code.
///
/// The answer has a paragraph for each site. Each line is a key and its values.
[[nodiscard]] std::string compileCondition(std::span<char*> words);

/// Nothing else may use the image while a probe runs.
[[nodiscard]] seek::FilterWriter filterWriterFor(debuginfo::ProcessImage& image);

/// A seek::LoopCopier.
[[nodiscard]] std::optional<seek::LoopCopy> copyLoop(const seek::CopyRequest& request);

} // namespace stopline::condition

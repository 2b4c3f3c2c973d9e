// Runs a job so that it has no lasting effect outside its file store.
//
// The supervisor is the parent and the tracer of the launcher. A seccomp filter, which all descendants
// inherit, stops them at each system call that is not known to be harmless. The supervisor lets the call
// proceed if its target belongs to the job. Otherwise it kills the whole job, and the call is never made. If
// the supervisor dies, the kernel kills the job. This guards against ordinary programs; it is no sandbox for
// hostile ones.
#pragma once

#include "replay/protocol/containment_protocol.h"

namespace stopline::containment {

/// Returns the command's exit code. If the supervisor has ended the job or could not start it, the file
/// `report` has the reason, as the words after "the job". SIGTERM ends the job without a report.
[[nodiscard]] int runContained(const char* store, const char* report, char** command);

} // namespace stopline::containment

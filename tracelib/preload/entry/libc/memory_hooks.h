#pragma once

#include <atomic>

namespace stopline::preload {

/// It is set once MPI has looked up libc's mmap to patch it. Logs before LogRevision::HookedMappings lack all
/// later mappings.
inline constinit std::atomic<bool> mpiPatchesMmap{false};

} // namespace stopline::preload

#include "tracelib/preload/base/own_reads.h"

namespace stopline::preload {

namespace {

/// A signal handler can change it.
__thread volatile std::uint64_t ownReadCount __attribute__((tls_model("initial-exec")));

} // namespace

void noteOwnRead() {
    ownReadCount = ownReadCount + 1;
}

std::uint64_t ownReads() {
    return ownReadCount;
}

} // namespace stopline::preload

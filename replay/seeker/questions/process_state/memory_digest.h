#pragma once

#include "replay/seeker/mechanisms/probe/inquiry.h"

namespace stopline::verify {

/// Answers a DigestOrder for the live process, which waits in MPI_Finalize.
[[nodiscard]] seek::Answer answerDigest(const seek::Inquiry& inquiry, const seek::Query& query);

} // namespace stopline::verify

#pragma once

#include "replay/protocol/digest_protocol.h"
#include "replay/seeker/mechanisms/probe/inquiry.h"

namespace stopline::verify {

/// Answers a DigestOrder for the live process, which waits in MPI_Finalize.
[[nodiscard]] Digest takeDigest(const seek::Inquiry& inquiry, const DigestOrder& order);

} // namespace stopline::verify

#pragma once

#include "replay/protocol/seek_protocol.h"

namespace stopline::seek {

/// Follows a received value that the buffer of a nonblocking send got only after the call. The result
/// has no links if the sender has not written that value there in time.
struct PendingSendRequest {
    static constexpr std::string_view kName = "pending send";
    using Result = Provenance;
    SentElement sent;
    std::uint64_t completion = 0; ///< The begin of the call that completes the send, or zero if none has.
    std::string received = {};
    std::uint64_t term = 0; ///< This and `compares` are as in OriginRequest.
    bool compares = false;
    auto fields() { return std::tie(sent, completion, received, term, compares); }
};

} // namespace stopline::seek

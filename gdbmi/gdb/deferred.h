#pragma once

#include <cstdint>

namespace stopline::mi {

/// What becomes of a request while GdbSession::defer() is in effect.
enum class Deferred : std::uint8_t {
    Waking,  ///< The request waits, and asks for gdb.
    Patient, ///< It waits until another request has asked for gdb.
    Joining, ///< It is sent, and so are the requests that its handler makes.
};

} // namespace stopline::mi

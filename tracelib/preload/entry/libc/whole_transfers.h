// The kernel cuts a blocking transfer through a pipe, a socket or a terminal short when a debugger stops the
// thread. Without Stopline the call would have gone on, so the wrappers transfer the rest.
#pragma once

#include "tracelib/preload/base/function_ref.h"

#include <cstddef>
#include <cstdint>
#include <sys/socket.h>
#include <sys/types.h>
#include <sys/uio.h>

namespace stopline::preload {

enum class StreamDirection : std::uint8_t { Out, In };

/// `call(done)` transfers the bytes from byte `done` on, and returns their number or -1. Without a stop it
/// would not return before it has transferred `awaited` bytes, which can be zero.
long transferThroughStops(int fd, StreamDirection direction, std::size_t awaited, Call<std::size_t> call);

/// `call(message)` is sendmsg or recvmsg with these flags.
long transferMessageThroughStops(int fd, StreamDirection direction, int flags, msghdr* message,
                                 Call<msghdr*> call);

/// `call` is recvfrom with these arguments, or recv.
long receiveThroughStops(int fd, iovec buffer, int flags, sockaddr* from, socklen_t* length, Call<> call);

/// `call(done)` is sendfile for the `length` bytes from byte `done` on.
long sendFileThroughStops(int to, int from, const off_t* offset, std::size_t length, Call<std::size_t> call);

/// Returns true if a call on a blocking stream socket with these flags waits until it has transferred all.
[[nodiscard]] bool awaitsAllBytes(StreamDirection direction, int flags);

[[nodiscard]] std::size_t totalLength(const iovec* parts, int count);
/// Returns what is left of the part that holds byte `done` of all parts.
[[nodiscard]] iovec restOfPart(const iovec* parts, std::size_t done);

} // namespace stopline::preload

// The kernel cuts a blocking transfer through a pipe, a socket or a terminal short when a debugger stops the
// thread. Without Stopline the call would have gone on, so the wrappers transfer the rest.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/rank/process/handler_counter.h"

#include <cstddef>
#include <cstdint>
#include <sys/types.h>
#include <sys/uio.h>

struct msghdr;

namespace stopline::preload {

enum class StreamDirection : std::uint8_t { Out, In };

/// Goes on with a transfer that has ended after `done` bytes, unless the program would see that end also
/// without Stopline. `handlerRuns` is the thread's count before the transfer.
long finishTransfer(int fd, StreamDirection direction, std::size_t done, std::size_t length,
                    std::uint64_t handlerRuns, Call<std::size_t> call);

/// `call(done)` transfers the `length` bytes from byte `done` on, and returns their number or -1.
inline long transferThroughStops(int fd, StreamDirection direction, std::size_t length,
                                 Call<std::size_t> call) {
    const std::uint64_t handlerRuns = HandlerCounter::runsInThread();
    const long result = call(0);
    if (result <= 0 || static_cast<std::size_t>(result) >= length) {
        return result;
    }
    return finishTransfer(fd, direction, static_cast<std::size_t>(result), length, handlerRuns, call);
}

[[nodiscard]] std::size_t totalLength(const iovec* parts, int count);
/// Returns what is left of the part that holds byte `done` of all parts.
[[nodiscard]] iovec restOfPart(const iovec* parts, std::size_t done);

/// `call(message)` is sendmsg or recvmsg with these flags.
long transferMessageThroughStops(int fd, StreamDirection direction, int flags, msghdr* message,
                                 Call<msghdr*> call);

/// `call(done)` is sendfile for the `length` bytes from byte `done` on.
long sendFileThroughStops(int to, int from, const off_t* offset, std::size_t length, Call<std::size_t> call);

/// Returns true if a call on a blocking stream socket with these flags waits until it has transferred all.
[[nodiscard]] bool awaitsAllBytes(StreamDirection direction, int flags);

} // namespace stopline::preload

// The kernel cuts a blocking transfer through a pipe, a socket or a terminal short when a debugger stops the
// thread. Without Stopline the call would have gone on, so the wrappers transfer the rest.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/rank/process/handler_counter.h"

#include <cstddef>
#include <cstdint>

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

} // namespace stopline::preload

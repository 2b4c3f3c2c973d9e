#include "tracelib/preload/logs/data/stdout_buffering.h"

#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cstdio>

namespace stopline::preload {

void exchangeStdoutBuffering() {
    constexpr std::uint64_t kKey = 0x7365'7462'7566;
    constexpr int kUnbuffered = 2; // glibc's _IO_UNBUFFERED
    if (rank.replays()) {
        std::uint64_t cursor = 0;
        if (dataLog.replayer.findInput({.key = kKey, .mainThread = true}, cursor) != nullptr) {
            std::setvbuf(stdout, nullptr, _IONBF, 0);
        }
    } else if ((stdout->_flags & kUnbuffered) != 0) {
        trace::InputRecord record{};
        record.key = kKey;
        dataLog.logger.input(record, {});
    }
}

} // namespace stopline::preload

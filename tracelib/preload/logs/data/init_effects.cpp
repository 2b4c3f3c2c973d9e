#include "tracelib/preload/logs/data/init_effects.h"

#include "tracelib/preload/logs/data/data_log.h"
#include "tracelib/preload/rank/process/rank.h"

#include <bit>
#include <cstdint>
#include <cstdio>
#include <pthread.h>

namespace stopline::preload {

namespace {

/// One bit for each of the first keys of thread-specific data.
using ThreadKeys = std::uint64_t;
constexpr pthread_key_t kLoggedThreadKeys = 64;

/// MPICH turns the buffer of stdout off. A replay would allocate and fill one that the live rank never had.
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

/// glibc refuses a value for a free key. Storing the present value changes and allocates nothing.
ThreadKeys usedThreadKeys() {
    ThreadKeys used = 0;
    for (pthread_key_t key = 0; key < kLoggedThreadKeys; ++key) {
        used |= pthread_setspecific(key, pthread_getspecific(key)) == 0 ? ThreadKeys{1} << key : 0;
    }
    return used;
}

/// glibc hands out the lowest free key.
void occupyThreadKeys(ThreadKeys wanted) {
    ThreadKeys made = 0;
    for (pthread_key_t key = 0;
         (wanted & ~usedThreadKeys()) != 0 && pthread_key_create(&key, nullptr) == 0;) {
        made |= key < kLoggedThreadKeys ? ThreadKeys{1} << key : 0;
    }
    for (ThreadKeys spare = made & ~wanted; spare != 0; spare &= spare - 1) {
        pthread_key_delete(static_cast<pthread_key_t>(std::countr_zero(spare)));
    }
}

/// Without MPI's keys, those that the program creates later would get other numbers in a replay.
void exchangeThreadKeys() {
    constexpr std::uint64_t kKey = 0x7473'646b'6579;
    if (rank.replays()) {
        std::uint64_t cursor = 0;
        if (const auto* record = dataLog.replayer.findInput({.key = kKey, .mainThread = true}, cursor)) {
            occupyThreadKeys(static_cast<ThreadKeys>(record->result));
        }
    } else {
        trace::InputRecord record{};
        record.key = kKey;
        record.result = static_cast<std::int64_t>(usedThreadKeys());
        dataLog.logger.input(record, {});
    }
}

} // namespace

void exchangeInitEffects() {
    exchangeStdoutBuffering();
    exchangeThreadKeys();
}

} // namespace stopline::preload

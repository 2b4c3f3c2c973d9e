// Inputs in the call stream of a data log, since version 2: results of libc calls that ask the outside.
//
// Threads make them in varying order, so they do not count as calls. A replay finds them by their key.
#pragma once

#include "tracelib/format/logs/data_log.h"

namespace stopline::trace {

/// In place of a function, this value marks an input record.
inline constexpr std::uint32_t kInputRecord = 0x101;

/// The checksum leaves out the data that follows, so that passing over a record is cheap.
struct InputRecord {
    /// `call` is the next call to complete, and `arguments` a hash of the function's name.
    CallRecord header;
    Effect store; ///< It covers the rest of the record.
    std::uint64_t key;
    std::int64_t result;
    std::uint64_t hash; ///< This is the hash of the data.
    std::int32_t error; ///< This is errno after the call.
    std::uint32_t byOtherThread;

    static constexpr std::size_t kStoredBytes = 32; ///< This is the size of the fields from `key` on.

    [[nodiscard]] std::span<const std::byte> data() const {
        return {reinterpret_cast<const std::byte*>(this + 1), store.value - kStoredBytes};
    }
};
static_assert(sizeof(InputRecord) == sizeof(CallRecord) + sizeof(Effect) + InputRecord::kStoredBytes);

/// Returns the valid record as an input, or null if it is not one.
[[nodiscard]] inline const InputRecord* asInput(const CallRecord& record) {
    return record.function == kInputRecord ? reinterpret_cast<const InputRecord*>(&record) : nullptr;
}

} // namespace stopline::trace

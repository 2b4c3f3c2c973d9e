// Measures the room on a file system, and the part of it that Stopline may take.
#pragma once

#include "tracelib/files/store.h"

namespace stopline::files {

struct DiskSpace {
    /// Stands for a figure that the file system does not tell. Sums of it do not overflow.
    static constexpr std::uint64_t kUnknown = UINT64_MAX / 4;

    dev_t device = 0;
    std::uint64_t capacity = kUnknown;
    std::uint64_t freeBytes = kUnknown;
    std::uint64_t freeInodes = kUnknown;
    bool isInMemory = false;

    /// `path` is any file or directory on the file system.
    [[nodiscard]] static DiskSpace of(const char* path);
    /// Returns the free bytes that remain when the job has filled its mapped files. `store` can be null.
    [[nodiscard]] std::uint64_t unclaimedBytes(const Store* store) const;
};

/// Stopline takes no more than it leaves free, so its share shrinks as the job fills the disk. That holds for
/// bytes and for inodes. `taken` is the amount that Stopline has now.
[[nodiscard]] constexpr std::uint64_t fairShare(std::uint64_t free, std::uint64_t taken) {
    return (free + taken) / 2;
}

} // namespace stopline::files

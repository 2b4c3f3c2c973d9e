// The disk space that a job will take when it fills the files that it has mapped for writing.
//
// A store through a mapping cannot be repeated: on a full disk the process gets SIGBUS. So each such file
// that has holes is listed in the file store, and Stopline counts its holes as used space.
#pragma once

#include "tracelib/files/store.h"

namespace stopline::files {

/// Returns the part of a regular file that has no space on the disk yet.
[[nodiscard]] std::uint64_t holesOf(const sys::Status& file);

/// A view of that list. It has no state of its own, and the store must outlive it.
class MappedClaims {
  public:
    explicit MappedClaims(const Store& store) : m_store(store) {}

    /// Lists an open file, and returns the key for remove().
    [[nodiscard]] std::uint64_t add(int fd) const;
    void remove(std::uint64_t key) const;
    /// Returns the holes of the listed files on a file system of this capacity. A file that could never fit
    /// there is meant to stay sparse, and does not count.
    [[nodiscard]] std::uint64_t bytesOn(dev_t device, std::uint64_t capacity) const;

  private:
    [[nodiscard]] StorePath entry(std::uint64_t key) const;

    const Store& m_store;
};

} // namespace stopline::files

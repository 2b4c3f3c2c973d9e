// Hashes of the libraries that the live rank has loaded. A new hard link or mode changes a file's ctime, and
// a writer can restore its mtime, so only the contents tell whether a past process loads the same code.
#pragma once

#include "tracelib/preload/base/pool.h"

#include <cstdint>
#include <optional>

namespace stopline::preload {

/// The process has one instance, `libraryHashes`. Its callers hold the loader's lock.
class LibraryHashes {
  public:
    /// Call it for a library that the program has just loaded. The live rank logs its hash, and a replay
    /// reads that.
    void add(const char* path);
    /// In a past process, returns true if the file has the contents that the live rank loaded.
    [[nodiscard]] bool isUnchanged(int descriptor);

  private:
    struct Entry {
        std::uint64_t key;
        std::uint64_t hash;
    };

    std::optional<std::uint64_t> log(std::uint64_t key, int descriptor);

    /// The loader opens a library again for each of its other names, perhaps after a later checkpoint.
    Pool<Entry, 64> m_loaded;
    std::size_t m_count = 0;
    std::uint64_t m_cursor = 0;
    std::int64_t m_hashedBytes = 0;
};
extern LibraryHashes libraryHashes;

} // namespace stopline::preload

// A fork does not freeze a mapped file, so a checkpoint gets private copies of the program's mappings.
#pragma once

#include "tracelib/preload/base/pages.h"
#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/rank/process/lent_pages.h"

#include <atomic>
#include <span>

namespace stopline::preload {

/// Keeps the list of those mappings, and is part of `rank`. The program may change the protection of a
/// mapping or unmap a part, so the kernel is asked at each copy.
class MappedFiles {
  public:
    enum class Kind : std::uint8_t {
        /// It is noted only in the live rank, because the mappings that a replay makes are private already.
        Data,
        Memory, ///< It is like Data, for a file in memory. Reading one of its holes would allocate a page.
        /// Debuggers find a library by its mappings. Its copy is therefore used only if the file has been
        /// overwritten, which changes even the pages that the process has written.
        Library,
    };

    /// Has no effect beyond kMostBytes in all. Any thread may call these two.
    void add(AddressRange range, Kind kind = Kind::Data);
    void remove(AddressRange range);

    /// Returns the memory that the copies would take.
    [[nodiscard]] std::uint64_t bytes() const { return m_bytes.load(); }
    [[nodiscard]] bool hasLibraries() const { return m_hasLibraries.load(); }
    /// Call it before the fork. With `lent`, the copies stay empty. Returns false without memory.
    bool copy(LentPages* lent) { return copyAll(false, lent); }
    /// Call it in the parent.
    void discardCopies();
    /// Call it in the child. It moves the copies to the addresses of the mappings, and forgets those.
    bool install();
    /// Follows install(), when gdb has taken its breakpoints out.
    bool copyLibraries() { return copyAll(true, nullptr); }
    /// Call it in a past process.
    bool restoreLibraries();

  private:
    static constexpr std::uint64_t kMostBytes = std::uint64_t{64} << 20;

    struct Mapping {
        std::atomic<std::uint64_t> begin; ///< It is 0 in an unused entry.
        std::atomic<std::uint64_t> bytes;
        Kind kind;
    };
    struct Copy {
        AddressRange original;
        std::uint64_t address;
        int protection;
    };

    [[nodiscard]] std::span<Copy> copies() { return {m_copies.data(), m_copyCount}; }
    bool copyAll(bool libraries, LentPages* lent);
    bool copyPart(AddressRange range, int protection, Kind kind, LentPages* lent);
    static bool moveBack(Copy& copy);

    Mapping m_mappings[256] = {};
    std::atomic<std::uint64_t> m_bytes{0};
    std::atomic<bool> m_hasLibraries{false};
    Pool<Copy, 64> m_copies;
    std::size_t m_copyCount = 0;
};

} // namespace stopline::preload

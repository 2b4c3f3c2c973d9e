// A fork does not freeze a mapped file, so a checkpoint gets private copies of the program's mappings.
#pragma once

#include "tracelib/preload/base/pages.h"

#include <atomic>

namespace stopline::preload {

/// Of the live rank. The mappings that a replay makes are private already.
class MappedFiles {
  public:
    /// Has no effect beyond kMostBytes in all. Any thread may call these two.
    void add(AddressRange range, int protection);
    void remove(AddressRange range);

    /// The memory that the copies would take.
    [[nodiscard]] std::uint64_t bytes() const { return m_bytes.load(); }
    /// Before the fork. False without memory.
    bool copy();
    /// In the child: moves the copies to the addresses of the mappings, and forgets them.
    bool install();
    /// In the parent.
    void discardCopies();

  private:
    static constexpr std::uint64_t kMostBytes = std::uint64_t{64} << 20;

    struct Mapping {
        std::atomic<std::uint64_t> begin; ///< 0: unused
        std::atomic<std::uint64_t> bytes;
        int protection;
        AddressRange copy;
    };

    Mapping m_mappings[64] = {};
    std::atomic<std::uint64_t> m_bytes{0};
};

} // namespace stopline::preload

// Questions to the kernel about this process's address space.
#pragma once

#include "tracelib/preload/base/function_ref.h"
#include "tracelib/preload/base/kernel.h"

#include <string_view>

namespace stopline::preload {

struct AddressRange {
    std::uint64_t begin = 0;
    std::uint64_t bytes = 0;

    [[nodiscard]] std::uint64_t end() const { return begin + bytes; }
    [[nodiscard]] AddressRange wholePages() const {
        const std::uint64_t page = machine::pageBytes();
        const std::uint64_t first = begin / page * page;
        return {first, (end() - first + page - 1) / page * page};
    }
};

/// Maps private zeroed pages, at `address` if that range is free. Returns 0 without memory.
Word mapPagesNear(std::uint64_t address, std::uint64_t bytes);
[[nodiscard]] bool isMapped(AddressRange range);

struct MappedRange {
    AddressRange range;
    bool writable = false;
    bool shared = false;
    int protection = 0; ///< These are the flags of mmap.
};
/// Visits the mappings in ascending order, each with the start of its path, until a visit fails. Returns
/// false if the list cannot be read.
bool forEachMapping(Call<const MappedRange&, std::string_view> visit);
/// Returns the mapping that holds an address. Its range is empty if there is none.
[[nodiscard]] MappedRange mappingOf(std::uint64_t address);

/// Finds the pages of a range that no process has touched. Reading such a page of shared memory would
/// allocate it, and on the wrong NUMA node.
class UntouchedPages {
  public:
    explicit UntouchedPages(AddressRange range) : m_end(range.wholePages().end()) {}
    /// It is fastest for rising addresses.
    bool contains(std::uint64_t address);

  private:
    std::uint64_t m_end;
    AddressRange m_known;
    unsigned char m_resident[1024] = {};
};

/// Visits the runs of whole pages that UntouchedPages does not contain. Returns false if a visit fails.
bool forEachTouchedRun(AddressRange range, Call<AddressRange> visit);

} // namespace stopline::preload

#include "tracelib/preload/features/watch/protected_pages.h"

#include <sys/mman.h>

namespace stopline::preload {

namespace {

/// Visits the runs of pages that hold parts of a region.
template <typename Visit>
void forEachPageRun(const trace::Region& region, Visit visit) {
    const bool dense = region.stride - region.bytes < toWord(machine::pageBytes());
    for (std::int64_t i = 0; i < (dense ? 1 : region.count); ++i) {
        visit(AddressRange{std::uint64_t(region.block(i)),
                           std::uint64_t(dense ? region.end() - region.begin : region.bytes)}
                  .wholePages());
    }
}

void setProtection(AddressRange pages, int protection) {
    kernel(SYS_mprotect, pages.begin, pages.bytes, protection);
}

} // namespace

bool ProtectedPages::touches(const trace::Region& region, AddressRange range) {
    const std::int64_t next = region.firstAfter(Word(range.begin));
    return next < region.count && region.block(next) < Word(range.end());
}

bool ProtectedPages::concerns(AddressRange range) const {
    return std::ranges::any_of(active(),
                               [&](const Active& one) { return touches(one.region, range.wholePages()); });
}

bool ProtectedPages::add(const Active& one) {
    if (m_count == kMostActive) {
        return false;
    }
    m_active[m_count++] = one;
    restore({&one, 1});
    return true;
}

void ProtectedPages::open(AddressRange pages) const {
    setProtection(pages, PROT_READ | PROT_WRITE | (m_executable ? PROT_EXEC : 0));
}

void ProtectedPages::protect(AddressRange pages) const {
    if (m_suspended != 0) {
        return;
    }
    // The stricter protection comes last. Neighbouring watches often have the same pages.
    for (const bool loads : {false, true}) {
        AddressRange last;
        for (const Active& one : active()) {
            if (one.watch->loads != loads || !touches(one.region, pages)) {
                continue;
            }
            const auto apply = [&](AddressRange run) {
                const std::uint64_t begin = std::max(run.begin, pages.begin);
                const std::uint64_t end = std::min(run.end(), pages.end());
                if (begin < end && (begin != last.begin || end != last.end())) {
                    last = {begin, end - begin};
                    setProtection(last, loads ? PROT_NONE : PROT_READ);
                }
            };
            pages.bytes == machine::pageBytes() ? apply(pages) : forEachPageRun(one.region, apply);
        }
    }
}

void ProtectedPages::restore(std::span<const Active> watches) const {
    AddressRange last;
    for (const Active& one : watches) {
        forEachPageRun(one.region, [&](AddressRange run) {
            if (run.begin != last.begin || run.bytes != last.bytes) {
                open(last = run);
                protect(run);
            }
        });
    }
}

void ProtectedPages::suspend() {
    if (m_suspended++ == 0) {
        restore(active());
    }
}

void ProtectedPages::resume() {
    if (--m_suspended == 0) {
        protect({0, std::uint64_t(trace::AccessRecord::kLimit)});
    }
}

} // namespace stopline::preload

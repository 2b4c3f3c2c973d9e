#include "replay/seeker/mechanisms/probe/buffer_layout.h"

namespace stopline::seek {

Address BufferLayout::addressOf(std::uint64_t offset) const {
    std::int64_t elementBytes = 0;
    for (const trace::Run& run : runs) {
        elementBytes += run.bytes * run.count;
    }
    if (elementBytes == 0) {
        return start + offset;
    }
    const std::int64_t element = static_cast<std::int64_t>(offset) / elementBytes;
    std::int64_t rest = static_cast<std::int64_t>(offset) % elementBytes;
    auto run = runs.begin();
    for (; rest >= run->bytes * run->count; ++run) {
        rest -= run->bytes * run->count;
    }
    return start + static_cast<Address>(element * extent + run->offset + rest / run->bytes * run->stride +
                                        rest % run->bytes);
}

std::optional<std::uint64_t> BufferLayout::offsetOf(Address address) const {
    std::optional<std::uint64_t> found;
    std::uint64_t passed = 0;
    forEachBlock([&](Address block, std::uint64_t size) {
        if (address - block < size) {
            found = passed + (address - block);
        }
        passed += size;
        return !found;
    });
    return found;
}

} // namespace stopline::seek

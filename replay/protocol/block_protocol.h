// The memory to which a pointer leads.
#pragma once

#include "replay/protocol/mark.h"

namespace stopline::seek {

struct BlockFacts;

struct BlockRequest {
    static constexpr std::string_view kName = "block";
    using Result = BlockFacts;
    Address pointer = 0;
    Address slot = 0; ///< The memory that holds the pointer, or zero if there is none.
    auto fields() { return std::tie(pointer, slot); }
};

struct BlockFacts {
    enum class Kind : std::uint8_t {
        Heap,
        OldHeap, ///< allocated before the history; `bytes` is rounded up
        Frame,   ///< on a stack
        Static,
    };
    Kind kind = Kind::Heap;
    std::uint64_t bytes = 0;
    std::uint64_t offset = 0;  ///< of the pointer in the block
    std::string function = {}; ///< the allocator, or the owner of the stack frame
    /// The return addresses of the release, innermost first. It is empty if the block is in use.
    std::vector<Address> release = {};
    std::uint64_t releaseEvent = 0;
    std::vector<Address> allocation = {}; ///< The return addresses of that call, innermost first.
    std::uint64_t allocationEvent = 0;    ///< For OldHeap, it is the first event of the history.
    auto fields() {
        return std::tie(kind, bytes, offset, function, release, releaseEvent, allocation, allocationEvent);
    }
};

} // namespace stopline::seek

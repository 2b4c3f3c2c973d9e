// The code that counts a probe's hits of one address. See resources/docs/internals/conditions.md.
#pragma once

#include "replay/protocol/mark.h"
#include "replay/seeker/mechanisms/expression/term.h"

namespace stopline::seek {

/// The memory of one thread in a stub, which leaves the thread's stack alone.
struct FilterSlot {
    static constexpr std::uint64_t kBytes = 512; ///< the rest holds registers and intermediate results

    struct Count {
        std::uint64_t limit = 0; ///< If it is zero, the thread neither counts nor traps.
        std::uint64_t passed = 0;
    };
    Count counts[2]; ///< one for each stub
};

static_assert(sizeof(FilterSlot) <= FilterSlot::kBytes);

/// It traps if its term holds or fails, or at the limit. Otherwise it counts the hit, and runs a copy of the
/// instructions that its jump displaces.
struct FilterStub {
    std::string code;
    std::string jump;
    Address end = 0;       ///< of the displaced instructions
    Address failure = 0;   ///< leads from a fault in the term to the trap
    Address afterTrap = 0; ///< leads to the copy
    /// For each instruction of the copy, the address at which the thread would stand without the stub.
    std::map<Address, Address> originals;
};

struct FilterRequest {
    Address site = 0;
    expression::Term term;
    Address origin = 0;    ///< of the stub
    std::size_t count = 0; ///< its index in FilterSlot::counts
    /// The probe's memory without breakpoints.
    std::function<std::string(Address address, std::uint64_t size)> read;
};

/// Returns nothing if the site cannot be patched. Any thread may call it.
using FilterWriter = std::function<std::optional<FilterStub>(const FilterRequest&)>;

} // namespace stopline::seek

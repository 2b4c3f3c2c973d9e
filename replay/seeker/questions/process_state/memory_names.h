// Names the memory of one stopped process by the variables that lead to it.
#pragma once

#include "replay/seeker/questions/process_state/address_space.h"

#include <functional>

namespace stopline::verify {

/// Each part is empty if it is unknown.
struct MemoryName {
    std::string block;   ///< an expression for the heap block, such as "grid->cells"
    std::string element; ///< the variable, member or element at the address, such as "profile(301)"
    std::string file;    ///< This and `line` locate the declaration of a variable outside the heap.
    int line = 0;
    /// The function whose frame has that variable, or the variable that leads to the block.
    std::string function;
    Range real = {}; ///< The memory of the float or double at the address, if the element is one.
};

/// The program's block in a chunk of malloc, which a checked replay surrounds with unused bytes.
using BlockInChunk = std::function<Range(Range chunk)>;

/// `registers` (as Registers::inDwarfOrder()) are those of the thread that accesses `address`. `block` is the
/// heap block, or empty for stack memory and statics. The block may lie inside a larger chunk of malloc, and
/// the address may lie outside the block. The search takes about a second at most. Only `tick` throws.
[[nodiscard]] MemoryName nameMemory(int pid, const std::vector<std::uint64_t>& registers, Address address,
                                    Range block, const std::function<void()>& tick,
                                    BlockInChunk inChunk = {});

} // namespace stopline::verify

// A replay skips MPI's own allocations, so a heap block can lie elsewhere than in the live rank, or in a
// replay from another checkpoint. Stacks and static data do not move. A block is therefore found by following
// the same pointers from them in both processes.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/mark.h"

#include <optional>

namespace stopline::seek {

/// The address in `to` that corresponds to the heap address `address` in `from`. `equalBytes` at that address
/// must have the same contents; pass 0 if the processes are at different moments. The stack below `sp` is
/// dead.
[[nodiscard]] std::optional<Address> relocate(const process::ProcessMemory& from,
                                              const process::ProcessMemory& to, Address address,
                                              std::uint64_t equalBytes, Address sp);
/// Works like relocate() for the private data of an OpenMP task that runs in both processes. That data may
/// lie on a stack.
[[nodiscard]] std::optional<Address> relocateInTask(const process::ProcessMemory& from,
                                                    const process::ProcessMemory& to, Address address);
/// The usable size of an allocated block of glibc's malloc; 0 if `pointer` is not the start of one.
[[nodiscard]] std::uint64_t usableSizeOf(const process::ProcessMemory& memory, Address pointer);

} // namespace stopline::seek

#pragma once

#include "replay/analyses/checks/findings/evidence/evidence.h"
#include "replay/protocol/memory_protocol.h"

namespace stopline::replay {

/// A stack of the memory search, with its lines.
struct MemoryPlace {
    /// `event` is the rank's last one before the place; 0 if it is not known.
    MemoryPlace(const Evidence& evidence, RankId rank, const memory::Stack& stack, std::uint64_t event = 0);

    bool known = false;
    FindingSide side;
    QString entered; ///< The function of MPI or of a runtime library in which the stack ends, if it does.
};

/// Returns the variable that gets a block in this line of C, C++ or Fortran. The result is empty unless there
/// is plainly one.
[[nodiscard]] QString allocatedVariable(const QString& line);
/// Returns the block's variable, as the search has found it or else as the source of its allocation names it.
[[nodiscard]] QString blockVariable(const memory::Block& block, const MemoryPlace& allocation);

} // namespace stopline::replay

// Optimised code moves a variable to the stack when it needs its register. That store has the line of the
// code around it.
#pragma once

#include "replay/seeker/mechanisms/flow/instruction.h"
#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// The statements that may have given a spilled variable its value.
struct Spill {
    std::string file;
    std::string function;
    std::vector<int> lines; ///< There is at least one.
};

/// `store` has written the cell in the frame `writer`, and the cell is read at the moment `read`. `makers`
/// are as in Slice. There is no result unless the store is a spill.
[[nodiscard]] std::optional<Spill> findSpill(const HistorySearch& search, const Mark& read, Address cell,
                                             const StackFrame& writer, const flow::Instruction& store,
                                             const std::vector<Address>& makers);

} // namespace stopline::seek

// `stopline-seeker --names` proposes names for the operands of a statement. The helper in gdb that has asked
// keeps those which evaluate back to their address.
#pragma once

#include "replay/seeker/questions/process_state/array_shape.h"
#include "replay/seeker/questions/process_state/process_view.h"

#include <istream>
#include <set>

namespace stopline::verify {

struct OperandRequest {
    struct Cell {
        Address address = 0;
        bool isNeeded = false; ///< otherwise it is named only if that costs no further search
    };
    /// One that gdb's helpers have located, as they can in optimised code and OpenMP regions.
    struct Variable {
        std::string name;
        Address code = 0;    ///< in its scope
        Address address = 0; ///< of its first element; 0 for a pointer that is not in memory
        std::uint64_t elementBytes = 0;
        Address value = 0;      ///< of that pointer
        std::vector<Axis> axes; ///< of a Fortran array
    };
    int pid = 0;
    RegisterSet registers;
    bool isThorough = false;     ///< good candidates do not end the search
    std::set<std::string> words; ///< of the statement
    std::vector<Cell> cells;
    std::vector<Variable> variables;

    /// Each line has a keyword and numbers. Nothing if the text is malformed.
    [[nodiscard]] static std::optional<OperandRequest> parse(std::istream& text);
};

/// A line for each candidate, the best first. Tabs separate the cell's number, 1 for a guess, the
/// variable's function, its module or namespace, and the name.
[[nodiscard]] std::string proposeOperandNames(const OperandRequest& request);

} // namespace stopline::verify

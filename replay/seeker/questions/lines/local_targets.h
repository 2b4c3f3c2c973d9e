// The local variables that the statements of an optimised function assign.
#pragma once

#include "replay/seeker/questions/lines/source_values.h"

namespace stopline::seek {

struct LocalTarget {
    SourceValue value;
    expression::NumberType type = {};
    Dwarf_Die entry = {};
    std::vector<expression::LocationRange> ranges = {};

    /// Nothing unless the name is a local number or pointer.
    [[nodiscard]] static std::optional<LocalTarget> in(const expression::Scope& scope,
                                                       const std::string& name);
};

/// The whole variables that the line assigns once.
[[nodiscard]] std::vector<std::string> localsAssignedBy(const source::Statement& line);
[[nodiscard]] bool readsItsTarget(const source::Statement& statement, const std::string& name);
/// The registers have DWARF's numbers.
[[nodiscard]] std::set<unsigned> registersSetBy(const flow::Instruction& instruction);

} // namespace stopline::seek

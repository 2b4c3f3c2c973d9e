#pragma once

#include "replay/seeker/mechanisms/expression/scope.h"

namespace stopline::expression {

/// Does the work of Scope::at() for many addresses, and remembers the searches that are slow in a unit of
/// C++. Each unit of a LineTable owns one.
class ScopeFinder {
  public:
    struct InlinedCall {
        Dwarf_Die entry = {};
        int heading = 0; ///< the line of the called function
        std::string fileName;
    };

    [[nodiscard]] std::optional<Scope> at(const CodePoint& point, Dwarf_Die unit, const std::string& file,
                                          int line);
    /// As names::scopesAround().
    [[nodiscard]] const names::Entries& scopesAround(Dwarf_Die entry);

  private:
    /// The entries whose code has an address of the linker, innermost first. Empty outside of functions.
    [[nodiscard]] names::Entries entriesAround(Dwarf_Die unit, std::uint64_t address);
    /// Returns the calls at any depth. Each comes before those inside it.
    [[nodiscard]] const std::vector<InlinedCall>& callsIn(Dwarf_Die function);

    std::vector<names::Entries> m_functions; ///< each with the entries around it, from its unit inwards
    std::map<const void*, std::vector<InlinedCall>> m_calls; ///< by function
    std::map<const void*, names::Entries> m_scopes;          ///< by declaration
};

} // namespace stopline::expression

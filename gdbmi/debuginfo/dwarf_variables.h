#pragma once

#include "gdbmi/debuginfo/variables.h"

#include <elfutils/libdw.h>

#include <optional>
#include <vector>

namespace stopline::debuginfo {

/// Finds variables of fixed size by address in the DWARF of one file. For a place that holds a pointer, it
/// describes the elements that the pointer is declared to point to. The caller owns the Dwarf handle, which
/// must outlive this object. It is not thread-safe.
class DwarfVariables {
  public:
    struct Static {
        Dwarf_Die die;
        std::uint64_t address;
        std::uint64_t bytes;
        bool inCommonBlock;
    };

    explicit DwarfVariables(Dwarf* dwarf) : m_dwarf(dwarf) {}

    [[nodiscard]] const std::vector<Static>& statics() {
        index();
        return m_statics;
    }
    /// Several variables can share memory, through optimisation or EQUIVALENCE.
    [[nodiscard]] std::vector<ProgramVariable> staticsAt(const trace::BufferPlace& place);
    /// The entry and the start of the variable that holds an address.
    [[nodiscard]] std::optional<std::pair<Dwarf_Die, std::uint64_t>> staticAt(std::uint64_t address);
    /// Returns true if another static variable has the name of the one that starts at `address`.
    [[nodiscard]] bool hasNamesake(std::string_view name, std::uint64_t address);
    [[nodiscard]] static std::vector<ProgramVariable> localsAt(Dwarf_Die function,
                                                               const trace::BufferPlace& place);
    /// The name of a variable that is in this register, by DWARF's numbers. Empty if there is none.
    [[nodiscard]] static std::string inRegister(Dwarf_Die function, std::uint64_t code, unsigned number);
    /// Returns the name for variables that share a location, such as "a (merged with b)".
    [[nodiscard]] static std::string mergedName(const std::vector<std::string>& names);

  private:
    void index();
    void indexStatics(Dwarf_Die parent, int depth);

    Dwarf* m_dwarf;
    bool m_indexed = false;
    std::vector<Static> m_statics;
};

} // namespace stopline::debuginfo

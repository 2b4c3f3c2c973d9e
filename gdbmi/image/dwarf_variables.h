#pragma once

#include "gdbmi/image/variables.h"

#include <elfutils/libdw.h>

#include <vector>

namespace stopline::image {

/// Finds variables of fixed size by address in the DWARF of one file. Not thread-safe.
class DwarfVariables {
  public:
    explicit DwarfVariables(Dwarf* dwarf) : m_dwarf(dwarf) {}

    /// Several variables can share memory, through optimisation or EQUIVALENCE.
    [[nodiscard]] std::vector<ProgramVariable> staticsAt(std::uint64_t address);
    [[nodiscard]] static std::vector<ProgramVariable> localsAt(Dwarf_Die function,
                                                               const trace::BufferPlace& place);

  private:
    void indexStatics(Dwarf_Die parent, int depth);

    Dwarf* m_dwarf;
    bool m_indexed = false;
    std::vector<ProgramVariable> m_statics;
};

} // namespace stopline::image

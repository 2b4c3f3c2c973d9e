#pragma once

#include "gdbmi/debuginfo/process_image.h"

namespace stopline::debuginfo {

/// The parameters that the statement of an instruction can see: those of its function, and of the functions
/// into which that is inlined. Calls that are passed over have none.
class StatementArguments {
  public:
    StatementArguments(ProcessImage& image, std::uint64_t code);

    /// Returns true if one of the parameters is in this register before the instruction at `code`, which
    /// belongs to the same function. The number is DWARF's.
    [[nodiscard]] bool occupy(unsigned number, std::uint64_t code) const;

  private:
    std::vector<Dwarf_Die> m_parameters;
    std::uint64_t m_bias = 0;
};

} // namespace stopline::debuginfo

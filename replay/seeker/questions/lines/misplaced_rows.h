#pragma once

#include "gdbmi/debuginfo/fortran_source.h"
#include "replay/seeker/mechanisms/probe/process_memory.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// The rows of gfortran's unoptimised code that are no execution of their line: rowsOfConstructHeads(), and
/// the `nop` through which a DO loop is left, which can have the last line of the loop's body.
class MisplacedRows {
  public:
    explicit MisplacedRows(int checkpoint) : m_memory(checkpoint) {}
    [[nodiscard]] bool contains(const Function& function, Address code);

  private:
    [[nodiscard]] bool leavesLoop(const Function& function, Address code);
    [[nodiscard]] bool isHead(const Function& function, Address code);

    ProcessMemory m_memory;
    std::map<const std::string*, debuginfo::FortranSource> m_sources;
    std::map<const Function*, std::set<Address>> m_heads;
    std::map<const Function*, std::set<Address>> m_exits;
};

} // namespace stopline::seek

#pragma once

#include "replay/seeker/mechanisms/probe/process_memory.h"
#include "replay/seeker/mechanisms/probe/program_image.h"

namespace stopline::seek {

/// Without optimisation, gfortran can leave a DO loop through a `nop` that has the last line of the loop's
/// body. That is no execution of the line.
class DoLoopExits {
  public:
    explicit DoLoopExits(int checkpoint) : m_memory(checkpoint) {}
    [[nodiscard]] bool contains(const Function& function, Address code);

  private:
    ProcessMemory m_memory;
    std::map<const Function*, std::set<Address>> m_exits;
};

} // namespace stopline::seek

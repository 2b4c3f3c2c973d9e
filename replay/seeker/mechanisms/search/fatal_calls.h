#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/expression/flow_graph.h"
#include "replay/seeker/mechanisms/search/code_map.h"

namespace stopline::seek {

/// The calls of library functions that do not return.
class FatalCalls {
  public:
    /// Finds those of the file that has this code.
    FatalCalls(int pid, Address code);

    [[nodiscard]] bool includes(Address instruction);

  private:
    process::ProcessMemory m_memory;
    CodeMap m_code;
    std::set<Address> m_slots;
};

/// For control dependences, which need an end: a function without a return ends at its fatal calls.
[[nodiscard]] expression::FlowGraph graphWithEnds(int pid, const std::map<Address, std::string>& code,
                                                  Address entry);

} // namespace stopline::seek

// A loop can move a value from register to register for many iterations, as it does with a running maximum.
#pragma once

#include "replay/seeker/questions/origins/slice.h"

namespace stopline::seek {

/// Watches the open registers of one slice. OperandSearch makes one for each slice.
class CarriedValues {
  public:
    explicit CarriedValues(const HistorySearch& search) : m_search(search) {}

    /// If mere copies have led back to the same instruction, `later` moves to the first iteration in which
    /// that instruction has read the value.
    void skipIterations(const Slice::Open& open, InstructionTrace& later);

  private:
    const HistorySearch& m_search;
    /// The moments at which a reader's copy of a value has been open, with the operation that uses the value.
    std::map<std::tuple<Address, std::string, std::shared_ptr<const Passage>>, Mark> m_seen;
};

} // namespace stopline::seek

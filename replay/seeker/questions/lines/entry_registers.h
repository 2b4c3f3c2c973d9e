#pragma once

#include "replay/seeker/mechanisms/expression/thread_view.h"

namespace stopline::seek {

/// The registers with which the open calls of one thread began. They hold the arguments that an optimised
/// function has dropped since. VisitReplay owns it.
class EntryRegisters {
  public:
    /// The thread stands at the first instruction of a function.
    void enter(const expression::ThreadView& thread);
    /// Returns the registers of the thread's innermost call, which are valid until the next enter(). Returns
    /// null if that call began before the replay.
    [[nodiscard]] const expression::ThreadView* of(const expression::ThreadView& thread);

  private:
    void dropCallsBelow(std::uint64_t stackPointer);

    std::vector<expression::ThreadView> m_calls;
};

} // namespace stopline::seek

#pragma once

#include "replay/seeker/mechanisms/search/history_search.h"

namespace stopline::seek {

/// Finds the last place before a moment at which gdb's forward command would have stopped.
class ReverseStepper {
  public:
    explicit ReverseStepper(const HistorySearch& search) : m_search(search) {}

    [[nodiscard]] Found step(const Mark& from) const;
    [[nodiscard]] Found next(const Mark& from) const;
    /// Works like next(), but an inlined call counts as its calling line.
    [[nodiscard]] Spot nextOverInlined(const Mark& from) const;
    /// The call of the current function.
    [[nodiscard]] Found finish(const Mark& from) const;
    /// The call of exit, or the last line of the main program, in a rank whose last segment is `segment`.
    [[nodiscard]] Found lastLine(std::uint64_t segment) const;

  private:
    /// An instruction of the statement that begins at `code`, or else `code`. The first instruction of a
    /// statement in an inlined function can lie outside that call.
    [[nodiscard]] Address codeOfStatement(const Function& function, Address code) const;
    /// Nothing if the frame is not inside an inlined function.
    [[nodiscard]] std::optional<Found> inlinedCall(const Mark& from, const StackFrame& frame) const;
    [[nodiscard]] Found lastOrFail(const Mark& before, const Wanted& wanted) const;
    [[nodiscard]] Found lastAnywhere(const Found& before, const Wanted& wanted) const;
    /// The first statement of the frame of `last` after `other`.
    [[nodiscard]] Found lineEntry(const Found& other, const Found& last) const;

    const HistorySearch& m_search;
};

} // namespace stopline::seek

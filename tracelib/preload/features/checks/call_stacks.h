#pragma once

#include "tracelib/preload/base/stack_walker.h"
#include "tracelib/preload/features/checks/reporter.h"
#include "tracelib/preload/rank/python/python_stack.h"

namespace stopline::preload {

/// Numbers the call stacks of a rank, and logs each frame once. RankChecker owns one, and end_stacks.cpp has
/// one for a rank without checks. It serves one thread at a time.
class CallStacks {
  public:
    explicit CallStacks(Reporter& reporter) : m_reporter(reporter) {}

    /// Sets the mark's stack to that of the caller of the function with this frame address. The stack begins
    /// at the mark's site. A mark without a site gets the innermost one outside MPI.
    void addToCall(CallMark& mark, const void* frame, const ScriptStack& script);
    /// Does the same for the whole thread, or for the code that a signal has interrupted.
    void addToEnd(CallMark& mark, bool interrupted, const ScriptStack& script);
    /// Does the same for Python frames alone.
    void addToScript(CallMark& mark, const ScriptStack& script);
    /// Logs the stack of a traced call, unless the last call from its site had the same.
    void logUse(const CallMark& mark);

  private:
    static constexpr std::size_t kMostFrames = 64;

    [[nodiscard]] std::uint32_t numberOf(std::span<const Word> native, const ScriptStack& script);
    [[nodiscard]] std::uint32_t frameNumber(std::uint32_t caller, Word address, const ScriptFrame* script);

    Reporter& m_reporter;
    Word m_frames[kMostFrames] = {}; ///< These are return addresses, innermost first.
    std::size_t m_count = 0;
    std::uint32_t m_lastNumber = 0;
    StackWalker m_walker;
    RecentValues<std::uint32_t, 16384> m_frameNumbers;
    RecentValues<std::uint32_t, 8192> m_stackNumbers;
    RecentValues<std::uint32_t, 2048> m_lastUses; ///< They are indexed by site and thread.
};

} // namespace stopline::preload

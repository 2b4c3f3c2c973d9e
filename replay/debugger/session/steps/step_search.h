#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/steps/loop_nest.h"
#include "replay/model/summaries/iterations.h"

#include <cstdint>
#include <memory>
#include <vector>

namespace stopline::replay {

/// A loop whose iterations can serve as time steps.
struct StepLoop {
    std::shared_ptr<const Iterations> steps;
    SourceLocation place; ///< its head, or else its first call
    int lastLine = 0;     ///< 0: only its calls are known
    bool hasInner = false;
    SourceLoop callLines = {};      ///< as in NestedLoop
    bool isSetup = false;           ///< it seems to deal out data before the time loop, so it is no default
    seek::SourceStack opening = {}; ///< as in NestedLoop
    /// The stack of each step's last call. Empty if only its calls are known.
    std::vector<std::shared_ptr<const seek::SourceStack>> closings = {};

    /// It comes from repeating calls, and not from a loop of the source.
    [[nodiscard]] bool isGuess() const { return lastLine == 0; }
    [[nodiscard]] bool holds(const QString& file, int line) const;
    /// "12 steps of the loop at heat.c:55 in main"
    [[nodiscard]] QString text() const;
};

/// Finds the loops of one rank: in the source if replays can give the stacks, and else in the sequence of
/// calls. It must not outlive the timeline.
class StepSearch {
  public:
    using Access = Uses<RankApi, RecordingApi, SearchApi, CheckpointApi>;

    StepSearch(Access session, RankId rank);

    [[nodiscard]] bool canReadStacks() const;
    [[nodiscard]] bool hasStacks() const { return m_read > 0; }
    /// Their replays run or have been interrupted, and are likely to find other loops than the sequence has.
    [[nodiscard]] bool awaitsStacks() const { return m_awaitsStacks; }
    /// The replays for the missing stacks take a few seconds at most.
    [[nodiscard]] bool isCheap() const;
    /// For a TaskGroup. The likely time loop comes first. A later run reads only the new stacks.
    Task<std::vector<StepLoop>> run(bool readsStacks);

  private:
    /// The stacks of the calls from `first` to `end`, latest first. They outlast an interrupted search.
    struct Backlog {
        std::uint32_t first = 0;
        std::uint32_t end = 0;
        std::vector<seek::CallList> lists = {};
    };

    [[nodiscard]] const Timeline& timeline() const { return m_session.recording().timeline(); }
    /// The calls before MPI_Finalize.
    [[nodiscard]] std::uint32_t endOfCalls() const;
    [[nodiscard]] bool isOver() const { return endOfCalls() < timeline().callCount(m_rank); }
    /// Those of them that replays can reach. A flight recording has only some.
    [[nodiscard]] RunRange::Calls replayedCalls() const;
    /// Adds the iterations before and after those calls. False if it cannot count the earlier ones.
    [[nodiscard]] bool addUnsavedSteps(NestedLoop& loop) const;
    template <typename Data>
    Task<Data> ask(seek::Query query, EventIndex event);
    Task<> readStacks();
    Task<> completeBacklog();
    Task<> scanHiddenSteps();
    void addStacks(const seek::CallList& list);
    [[nodiscard]] std::vector<SourceLoop> loopsOfFile(const std::string& file) const;
    [[nodiscard]] std::vector<StepLoop> loopsOfSource() const;
    Task<std::vector<StepLoop>> loopsOfSequence();

    Access m_session;
    RankId m_rank;
    LoopNest m_nest;
    std::uint32_t m_read = 0; ///< the calls that the nest has seen
    Backlog m_backlog;
    std::int64_t m_builtAt = 0;
    bool m_awaitsStacks = false;
    bool m_stacksWereInVain = false; ///< only the sequence had loops at the last try
};

} // namespace stopline::replay

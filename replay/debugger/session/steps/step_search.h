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
    SourceLocation place; ///< This is its head, or else its first call.
    int lastLine = 0;     ///< It is 0 if only the loop's calls are known.
    bool hasInner = false;
    SourceLoop callLines = {}; ///< See NestedLoop.
    /// The loop seems to distribute data before the time loop, so it is not the default.
    bool isSetup = false;
    seek::SourceStack opening = {}; ///< See NestedLoop.
    /// The stack of each step's last call. Empty if only its calls are known.
    std::vector<std::shared_ptr<const seek::SourceStack>> closings = {};

    /// Returns true if the loop comes from repeating calls, and not from the source.
    [[nodiscard]] bool isGuess() const { return lastLine == 0; }
    [[nodiscard]] bool holds(const QString& file, int line) const;
    /// "12 steps of the loop at heat.c:55 in main"
    [[nodiscard]] QString text() const;
};

/// Finds the loops of one rank: in the source if replays can give the stacks, and otherwise in the sequence
/// of calls. TimeSteps owns one for each rank. It must not outlive the timeline.
class StepSearch {
  public:
    using Access = Uses<RankApi, RecordingApi, SearchApi, CheckpointApi>;

    StepSearch(Access session, RankId rank);

    [[nodiscard]] bool canReadStacks() const;
    [[nodiscard]] bool hasStacks() const { return m_read > 0; }
    /// Returns true if the replays for the stacks run or have been interrupted, and are likely to find other
    /// loops than the sequence has.
    [[nodiscard]] bool awaitsStacks() const { return m_awaitsStacks; }
    /// Returns true if the replays for the missing stacks take a few seconds at most.
    [[nodiscard]] bool isCheap() const;
    /// Run it in a TaskGroup. The likely time loop comes first. A later run reads only the new stacks.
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
    /// The calls before MPI_Finalize that replays can reach. A flight recording has only some.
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
    std::uint32_t m_read = 0; ///< The nest has seen this many calls.
    Backlog m_backlog;
    std::int64_t m_builtAt = 0;
    bool m_awaitsStacks = false;
    bool m_stacksWereInVain = false; ///< Only the sequence had loops at the last try.
};

} // namespace stopline::replay

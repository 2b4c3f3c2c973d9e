// Finds the iterations of nested loops from the stacks of a rank's calls.
#pragma once

#include "replay/debugger/session/steps/source_loops.h"
#include "replay/protocol/path_protocol.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

namespace stopline::replay {

//
// Two successive stacks part in one frame. If the line goes back there, a loop has begun its next iteration:
// the innermost one that holds both calls, in that frame or in a caller.

/// A loop of the source, as reached through one chain of callers.
struct NestedLoop {
    seek::SourceFrame head;
    int lastLine = 0;
    SourceLoop callLines = {}; ///< the first and last of its own lines that lead to calls
    std::size_t depth = 0;     ///< the loops around it
    SourceLoop::Counts counts = SourceLoop::Counts::Unknown;
    std::vector<std::uint32_t> starts = {}; ///< the first call of each iteration
    std::uint32_t end = 0;                  ///< after its last call
    std::uint32_t calls = 0;
    bool hasOwnCalls = false; ///< outside its inner loops
    bool hasInner = false;
    bool isScanned = false;                ///< see LoopNest::setStarts()
    std::size_t number = 0;                ///< in its nest
    std::size_t parent = 0;                ///< unless its depth is 0
    std::vector<std::size_t> entries = {}; ///< the iterations with which it was entered
    std::vector<std::uint64_t> peers = {}; ///< of each iteration's first call
    /// The frames from the loop's own to the first call of its first iteration, or to the line before the
    /// inner loop with that call.
    seek::SourceStack opening = {};
};

class LoopNest {
  public:
    using LoopsOfFile = std::function<std::vector<SourceLoop>(const std::string& file)>;

    explicit LoopNest(LoopsOfFile loopsOf) : m_loopsOf(std::move(loopsOf)) {}

    /// Takes the calls in their order. `site` tells calls on one line apart. It is 0 if a library makes the
    /// call.
    void add(std::uint32_t call, const seek::SourceStack& stack, std::uint64_t site, std::uint64_t peers = 0);
    /// Those that hold a fair share of the calls. The likely time loop comes first. Unless the run
    /// `isOver`, that one may have only begun.
    [[nodiscard]] std::vector<NestedLoop> loops(bool isOver = true) const;
    /// The loops whose calls all come from one inner loop, so that the stacks do not show their iterations.
    [[nodiscard]] std::vector<NestedLoop> hiddenLoops() const;
    /// Gives one of those its iterations, as a scan of its head has found them.
    void setStarts(const NestedLoop& hidden, std::vector<std::uint32_t> starts);
    /// Of the last call before `end`. Null if there is none.
    [[nodiscard]] std::shared_ptr<const seek::SourceStack> stackBefore(std::uint32_t end) const;

  private:
    struct Place {
        std::size_t order = 0;          ///< of its first visit
        std::vector<std::size_t> loops; ///< outermost first
        std::shared_ptr<const seek::SourceStack> stack;
    };
    using Places = std::map<std::pair<seek::SourceStack, std::uint64_t>, Place>;

    [[nodiscard]] std::vector<std::size_t> loopsAround(const seek::SourceStack& stack);
    [[nodiscard]] static bool goesBack(const Places::value_type& from, const Places::value_type& to);

    LoopsOfFile m_loopsOf;
    std::map<std::string, std::vector<SourceLoop>> m_files;
    std::map<seek::SourceStack, std::size_t> m_numbers; ///< of the loops, by the stack of their heads
    std::vector<NestedLoop> m_loops;
    Places m_places;
    std::vector<std::pair<std::uint32_t, const Place*>> m_placesOfCalls;
    const Places::value_type* m_last = nullptr;
    std::uint32_t m_calls = 0;
};

} // namespace stopline::replay

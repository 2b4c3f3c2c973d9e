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
    SourceLoop callLines = {}; ///< These are the first and the last of its own lines that lead to calls.
    std::size_t depth = 0;     ///< This many loops enclose it.
    SourceLoop::Counts counts = SourceLoop::Counts::Unknown;
    std::vector<std::uint32_t> starts = {}; ///< These are the first calls of its iterations.
    std::uint32_t end = 0;                  ///< This index follows its last call.
    std::uint32_t calls = 0;
    bool hasOwnCalls = false; ///< It makes calls outside its inner loops.
    bool hasInner = false;
    bool isScanned = false;                ///< See LoopNest::setStarts().
    std::size_t number = 0;                ///< This is its number in the nest.
    std::size_t parent = 0;                ///< It is valid unless the depth is 0.
    std::vector<std::size_t> entries = {}; ///< The loop was entered with these iterations.
    std::vector<std::uint64_t> peers = {}; ///< These are the peers of each iteration's first call.
    /// The frames from the loop's own to the first call of its first iteration, or to the line before the
    /// inner loop with that call.
    seek::SourceStack opening = {};
};

/// Collects the loops of one rank. Its owner, such as a StepSearch, adds the calls in their order.
class LoopNest {
  public:
    using LoopsOfFile = std::function<std::vector<SourceLoop>(const std::string& file)>;

    explicit LoopNest(LoopsOfFile loopsOf) : m_loopsOf(std::move(loopsOf)) {}

    /// Takes the calls in their order. `site` tells calls on one line apart. It is 0 if a library makes the
    /// call.
    void add(std::uint32_t call, const seek::SourceStack& stack, std::uint64_t site, std::uint64_t peers = 0);
    /// Returns the loops that hold a fair share of the calls. The likely time loop comes first. Unless the
    /// run `isOver`, that one may have only begun.
    [[nodiscard]] std::vector<NestedLoop> loops(bool isOver = true) const;
    /// The loops whose calls all come from one inner loop, so that the stacks do not show their iterations.
    [[nodiscard]] std::vector<NestedLoop> hiddenLoops() const;
    /// Gives a hidden loop its iterations, as a scan of its head has found them.
    void setStarts(const NestedLoop& hidden, std::vector<std::uint32_t> starts);
    /// The stack of the last call before `end`, or null if there is none.
    [[nodiscard]] std::shared_ptr<const seek::SourceStack> stackBefore(std::uint32_t end) const;

  private:
    struct Place {
        std::size_t order = 0;          ///< Places are ordered by their first visits.
        std::vector<std::size_t> loops; ///< The outermost is first.
        std::shared_ptr<const seek::SourceStack> stack;
    };
    using Places = std::map<std::pair<seek::SourceStack, std::uint64_t>, Place>;

    [[nodiscard]] std::vector<std::size_t> loopsAround(const seek::SourceStack& stack);
    [[nodiscard]] static bool goesBack(const Places::value_type& from, const Places::value_type& to);

    LoopsOfFile m_loopsOf;
    std::map<std::string, std::vector<SourceLoop>> m_files;
    /// It numbers the loops by the stacks of their heads.
    std::map<seek::SourceStack, std::size_t> m_numbers;
    std::vector<NestedLoop> m_loops;
    Places m_places;
    std::vector<std::pair<std::uint32_t, const Place*>> m_placesOfCalls;
    const Places::value_type* m_last = nullptr;
    std::uint32_t m_calls = 0;
};

} // namespace stopline::replay

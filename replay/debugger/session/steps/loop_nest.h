// Finds the loops whose iterations the stacks of a rank's calls do not show.
#pragma once

#include "replay/debugger/session/steps/source_loops.h"
#include "replay/protocol/path_protocol.h"

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

namespace stopline::replay {

//
// Two successive stacks part in one frame. If the line goes back there, a loop has begun its next iteration:
// the innermost one that holds both calls, in that frame or in a caller.

/// A loop of the source, as reached through one chain of callers.
struct NestedLoop {
    seek::SourceFrame head;
    std::size_t depth = 0; ///< This many loops enclose it.
    SourceLoop::Counts counts = SourceLoop::Counts::Unknown;
    std::uint32_t iterations = 0; ///< The stacks show so many.
    std::uint32_t entries = 0;
    std::uint32_t end = 0; ///< This index follows its last call.
    std::uint32_t calls = 0;
    std::size_t parent = 0; ///< It is valid unless the depth is 0.
    /// The frames from the loop's own to the first call of its first iteration, or to the line before the
    /// inner loop with that call.
    seek::SourceStack opening = {};
};

/// Collects the loops of one rank. Its owner adds the calls in their order.
class LoopNest {
  public:
    using LoopsOfFile = std::function<std::vector<SourceLoop>(const std::string& file)>;

    explicit LoopNest(LoopsOfFile loopsOf) : m_loopsOf(std::move(loopsOf)) {}

    void add(std::uint32_t call, const seek::SourceStack& stack);
    /// The loops whose calls all come from one inner loop, so that the stacks do not show their iterations.
    [[nodiscard]] std::vector<NestedLoop> hiddenLoops() const;

  private:
    struct Place {
        std::size_t order = 0;          ///< Places are ordered by their first visits.
        std::vector<std::size_t> loops; ///< The outermost is first.
    };
    using Places = std::map<seek::SourceStack, Place>;

    [[nodiscard]] std::vector<std::size_t> loopsAround(const seek::SourceStack& stack);
    [[nodiscard]] static bool goesBack(const Places::value_type& from, const Places::value_type& to);

    LoopsOfFile m_loopsOf;
    std::map<std::string, std::vector<SourceLoop>> m_files;
    /// It numbers the loops by the stacks of their heads.
    std::map<seek::SourceStack, std::size_t> m_numbers;
    std::vector<NestedLoop> m_loops;
    Places m_places;
    const Places::value_type* m_last = nullptr;
};

} // namespace stopline::replay

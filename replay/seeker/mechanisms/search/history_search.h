#pragma once

#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/mechanisms/probe/replays.h"

namespace stopline::seek {

struct Window {
    Position from;
    Mark to;
};

struct Wanted {
    Observed observed;
    /// Looks at the probe at a hit. If it is empty, every hit counts.
    std::function<bool(const Hit&, Probe&)> accepts = {};
    bool onlyChanges = false; ///< a write of the old value does not count
    /// For lastIn(). They see the probe at the start and the end of each replay up to the window's end.
    std::function<void(Probe&)> onStart = {};
    std::function<void(Probe&)> onEnd = {};
};

struct Found {
    Hit hit;
    Stack stack;
    std::uint64_t event = 0;

    [[nodiscard]] const Mark& moment() const { return hit.position.at; }
};

/// Finds the last occurrence of some triggers before a moment, by replaying ever larger windows of the past.
/// The Seeker owns it, and also the Replays and the ProgramImage to which it refers.
class HistorySearch {
  public:
    HistorySearch(Replays& replays, ProgramImage& image) : m_replays(replays), m_image(image) {}

    [[nodiscard]] Replays& replays() const { return m_replays; }
    [[nodiscard]] ProgramImage& image() const { return m_image; }

    /// The windows cover the history before `moment`, latest first. None spans two roots.
    [[nodiscard]] std::vector<Window> windowsBefore(const Mark& moment) const;
    /// Translates watched heap addresses into the window's replays, from those that follow it. False if one
    /// of them cannot be found; it is left as it was.
    bool carryInto(const Window& window, std::vector<Trigger>& triggers) const;
    /// Calls `visit` at each accepted hit, until it returns false.
    void forEach(const Window& window, const Wanted& wanted,
                 const std::function<bool(const Hit&, Probe&)>& visit) const;
    [[nodiscard]] std::optional<Found> lastIn(const Window& window, const Wanted& wanted) const;
    [[nodiscard]] std::optional<Found> firstIn(Window window, const Wanted& wanted) const;
    /// Only code may be wanted.
    [[nodiscard]] std::optional<Found> last(const Mark& before, const Wanted& wanted) const;
    /// Wants these addresses in one activation of their function.
    [[nodiscard]] Wanted inFrame(const StackFrame& frame, std::vector<Address> code) const;
    /// The last row that a frame has begun before the moment.
    [[nodiscard]] Found lastRow(const Mark& before, const StackFrame& frame) const;
    /// The moment of a write, described by a way on which the instructions before it are quickly reached.
    [[nodiscard]] Mark throughNeighbour(const Found& write) const;
    /// The last row before a write.
    [[nodiscard]] Found rowOfWrite(const Found& write, const StackFrame& frame) const;

    /// Watches memory of a probe.
    [[nodiscard]] std::vector<Trigger> watch(const Probe& probe, Address address, std::uint64_t size) const;
    [[nodiscard]] Found describe(const Hit& hit, Probe& probe) const;
    [[nodiscard]] Found at(const Mark& moment) const;
    /// The error of a search that has found nothing.
    [[nodiscard]] SearchError nothingFound(const std::string& what) const;

  private:
    /// The result has a stack only if that was cheap.
    [[nodiscard]] std::optional<Found> narrow(Window window, const Wanted& wanted) const;
    /// Leads the way to a write through the last one at this distance in memory.
    [[nodiscard]] Mark throughWriteBeside(const Mark& write, Address distance) const;

    Replays& m_replays;
    ProgramImage& m_image;
    mutable std::pair<Mark, Mark> m_lastDetour; ///< the argument and result of throughNeighbour()
};

/// The spot at which gdb can stop for a hit.
[[nodiscard]] Spot spotOf(const Found& found);
/// Works like spotOf(), with the innermost line of the program's author, also in inlined code. Without source
/// lines it names the function or library.
[[nodiscard]] Spot authorsSpot(ProgramImage& image, const Found& found);
/// The innermost frame whose source is no system header, or else programFrame().
[[nodiscard]] const StackFrame* authorFrame(const Stack& stack);
/// The program's frame that contains a stack address; null if there is none.
[[nodiscard]] const StackFrame* frameHolding(const Stack& stack, Address sp, Address address);

} // namespace stopline::seek

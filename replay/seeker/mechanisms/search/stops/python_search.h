// Searches a rank's past by Python line. A probe counts the lines of its main thread and notes those that
// match, so it runs through a window without stopping. See tracelib/format/control/python_control.h.
#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/search/history_search.h"
#include "tracelib/format/control/python_control.h"

namespace stopline::seek {

/// Finds Python lines and breakpoint hits in a rank's past. The HistorySearch must outlive it.
class PythonSearch {
  public:
    explicit PythonSearch(const HistorySearch& search);

    /// The rank runs a Python interpreter that the library supports.
    [[nodiscard]] bool present() const { return m_lineFunction != 0; }
    /// No frame of the stack has source lines, so a Python line stands for it.
    [[nodiscard]] bool covers(const Stack& stack) const { return present() && authorFrame(stack) == nullptr; }
    /// Python breakpoints and stops have this address.
    [[nodiscard]] bool isLine(Address address) const { return present() && address == m_lineFunction; }

    /// Counts the lines up to that one, which lies in this segment.
    [[nodiscard]] Mark endOf(const PythonLine& line, std::uint64_t segment) const;

    [[nodiscard]] Mark momentOf(const trace::PythonVisit& visit) const;

    [[nodiscard]] Spot step(const Mark& from) const;
    /// From the middle of a line, this is the start of that line.
    [[nodiscard]] Spot next(const Mark& from) const;
    [[nodiscard]] Spot finish(const Mark& from) const;
    /// The last hit of the breakpoints with these ids, which the process `shown` has, and its id.
    [[nodiscard]] std::optional<std::pair<Spot, int>> lastHit(const Window& window, int shown,
                                                              const std::set<int>& ids) const;

    /// A probe that is to note the hits of these rules.
    static void setRules(const Probe& probe, const std::vector<trace::PythonRule>& rules);
    /// The process runs Python, and only in its main thread.
    [[nodiscard]] static bool hasOneThread(int pid);
    /// The last line of the user's that a probe has begun.
    [[nodiscard]] static trace::PythonVisit lastLineOfUser(const Probe& probe);
    /// Gives a spot the line at which a probe stands, or from which it calls MPI.
    static void addPlace(const Probe& probe, Spot& spot);

  private:
    /// The frames of a moment, as the library needs them for a step.
    struct Frames {
        std::vector<std::uint32_t> firstLines;
        /// After the same lines, but described by lines alone. Matching calls memcpy, for one, so it would
        /// upset other hops.
        Mark moment;
        bool atLine = false;
        bool inLibrary = false;
    };

    [[nodiscard]] Frames framesAt(const Mark& moment) const;
    [[nodiscard]] Spot stepBack(const Frames& frames, trace::PythonStep step) const;
    /// `prepare` tells the probe which lines match.
    [[nodiscard]] std::optional<std::pair<Spot, int>>
    lastMatch(const Window& window, const std::function<void(const process::ProcessMemory&)>& prepare) const;

    const HistorySearch& m_search;
    Address m_lineFunction = 0;
    Address m_markFunction = 0;
    Address m_arrivalFunction = 0;
    Address m_passedFunction = 0;
};

} // namespace stopline::seek

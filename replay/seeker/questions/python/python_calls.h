#pragma once

#include "replay/protocol/reading_protocol.h"
#include "replay/seeker/questions/python/observed_replay.h"

namespace stopline::seek {

/// Finds and walks the calls of Python functions in the main thread. The Inquiry and the HistorySearch must
/// outlive it.
class PythonCalls {
  public:
    struct Call {
        std::string function;
        std::uint64_t depth = 0;    ///< 1 for the outermost frame
        trace::PythonVisit first{}; ///< none if it began before the history
    };

    PythonCalls(Inquiry& inquiry, const HistorySearch& search)
        : m_inquiry(inquiry), m_search(search), m_replay(inquiry, search) {}

    /// The call that has this depth at the window's end.
    [[nodiscard]] Call openAt(const Window& whole, std::uint64_t depth) const;
    [[nodiscard]] WalkedCall walkCurrent(const Window& whole) const;
    [[nodiscard]] WalkedCall walkByNumber(const Window& whole, const WalkRequest& request) const;
    [[nodiscard]] CallReading read(Window whole, const ReadingRequest& request) const;
    /// The stacks of the latest MPI calls.
    [[nodiscard]] CallList stacks(Window whole, bool marksFurtherCalls) const;

  private:
    /// Outermost first.
    [[nodiscard]] static std::vector<std::string> functionsIn(Probe& probe);
    [[nodiscard]] WalkedCall walk(const Window& whole, const Call& call) const;
    /// As openAt(), with a doubt if the history lacks the call's start.
    [[nodiscard]] Call currentAt(const Window& whole, std::uint64_t depth) const;
    void observe(Window whole, const Call& call, const ObservedReplay::Reader& read) const;

    Inquiry& m_inquiry;
    const HistorySearch& m_search;
    ObservedReplay m_replay;
};

} // namespace stopline::seek

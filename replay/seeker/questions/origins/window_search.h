#pragma once

#include "replay/seeker/mechanisms/search/replayed_call.h"

namespace stopline::seek {

/// Connects the two ends of a one-sided access. Where the log does not name the peer's call, it is found by
/// the time and the value. It only refers to the Replays and the CallLog, which must outlive it.
class WindowSearch {
  public:
    WindowSearch(Replays& replays, const CallLog& log) : m_replays(replays), m_log(log) {}

    /// Nothing unless the call has logged a change to window memory at the address.
    [[nodiscard]] std::optional<WindowElement> changedBy(const ReplayedCall& call, Address address) const;
    /// Nothing unless the call fetches from a window. `offset` counts in its packed data.
    [[nodiscard]] std::optional<WindowElement> fetchedBy(const ReplayedCall& call,
                                                         std::uint64_t offset) const;

    /// A moment near the element's event at which this rank sees the value there, and its address.
    [[nodiscard]] std::optional<std::pair<Mark, Address>> findValue(const WindowElement& element,
                                                                    const std::string& value) const;
    /// This rank's call near that event that has put the value there, or else has accumulated into it.
    [[nodiscard]] std::optional<SentElement> findWrite(const WindowElement& element,
                                                       const std::string& value) const;

  private:
    Replays& m_replays;
    const CallLog& m_log;
};

} // namespace stopline::seek

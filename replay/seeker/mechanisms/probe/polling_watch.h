#pragma once

#include "replay/seeker/mechanisms/probe/inquiry.h"

#include <chrono>

namespace stopline::seek {

/// Ends a search whose probe waits for a peer's store to a shared window, which no replay makes. The Probe
/// owns it.
class PollingWatch {
  public:
    explicit PollingWatch(const Inquiry& inquiry) : m_inquiry(inquiry) {}

    /// The probe has stopped for the seeker.
    void reset(bool isNative) {
        m_calls = UINT64_MAX;
        m_isNative = isNative;
    }
    /// Throws a SearchError if the probe has made no call for much longer than the live rank can have needed.
    void look(int pid, std::uint64_t calls);

  private:
    [[nodiscard]] std::chrono::nanoseconds longestLiveTime() const;

    const Inquiry& m_inquiry;
    std::uint64_t m_calls = UINT64_MAX;
    bool m_isNative = false;
    std::chrono::steady_clock::time_point m_nextLook;
    std::optional<std::chrono::nanoseconds> m_since; ///< without the probe's waits for a processor
};

} // namespace stopline::seek

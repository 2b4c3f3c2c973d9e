#pragma once

#include "replay/protocol/agent_protocol.h"
#include "replay/protocol/messages.h"

#include <optional>
#include <utility>

namespace stopline::agent {

/// Says which events a link asks for: all of them, or an excerpt. It knows when the link's blocks start anew.
/// The AgentLink owns it.
class TraceRange {
  public:
    /// See AgentLink::limitTrace().
    void limit(std::uint64_t next, std::uint64_t later) {
        m_restart = next;
        m_later = later;
    }
    [[nodiscard]] bool isLimited() const { return m_later != 0 || m_hasExcerpt; }
    [[nodiscard]] std::uint32_t serial() const { return m_serial; }
    /// Returns true if an answer is outdated, because the limit has changed since its request.
    [[nodiscard]] bool needsRequest() const { return m_restart.has_value(); }

    /// Completes the next request.
    void ask(messages::Pull& pull) {
        m_isRestartAsked = m_restart.has_value();
        pull.recentEvents = std::exchange(m_restart, std::nullopt).value_or(m_asksForExcerpt ? m_later : 0);
        m_asksForExcerpt = pull.recentEvents != 0;
        pull.knownEvents = m_isRestartAsked ? 0 : m_lastEvent;
        pull.blocks = m_isRestartAsked ? 0 : pull.blocks;
    }
    /// Returns true if the answer's blocks do not continue those of the link, which must drop them.
    [[nodiscard]] bool takeAnswer(const TraceHeader& answer) {
        const bool isRefused = m_asksForExcerpt && answer.isExcerpt == 0;
        const bool replaces = m_isRestartAsked || isRefused || (m_asksForExcerpt && answer.startBytes != 0);
        m_hasExcerpt = m_asksForExcerpt = m_asksForExcerpt && !isRefused;
        m_lastEvent = answer.excerptEnd;
        m_serial += replaces ? 1 : 0;
        return replaces;
    }

  private:
    std::optional<std::uint64_t> m_restart; ///< The next request starts anew, with this many events.
    std::uint64_t m_later = 0;
    bool m_isRestartAsked = false;
    bool m_asksForExcerpt = false;
    bool m_hasExcerpt = false;
    std::uint64_t m_lastEvent = 0; ///< The link's excerpt ends with this event.
    std::uint32_t m_serial = 0;
};

} // namespace stopline::agent

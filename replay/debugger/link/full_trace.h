#pragma once

#include "replay/debugger/link/trace_range.h"
#include "tracelib/reader/event_count.h"

namespace stopline::agent {

/// A second copy of a rank's trace, with the events that the link's excerpt lacks. It outlasts the agent, and
/// stays compressed. The AgentLink owns it.
class FullTrace {
  public:
    /// It has the last `most` events, or all with 0. It takes the tables from the link's `excerpt`.
    FullTrace(const trace::RankImage& excerpt, std::uint64_t most) {
        m_image.dictionary = excerpt.dictionary;
        m_image.comms = excerpt.comms;
        m_image.stops = excerpt.stops;
        m_range.limit(most, most);
    }

    [[nodiscard]] trace::RankImage& image() { return m_image; }
    [[nodiscard]] TraceRange& range() { return m_range; }
    /// Returns the last event of this copy. It is 0 while the copy is incomplete.
    [[nodiscard]] std::uint64_t events() const { return m_events; }

    /// Returns true if the link's present request is for this copy.
    [[nodiscard]] bool isAsked() const { return m_turn != Turn::Excerpt; }
    /// A pull asks for this copy first, because the launcher may end the agent at any moment.
    void beginPull(std::uint64_t reportedEvents) {
        m_turn = m_events < reportedEvents ? Turn::BeforeExcerpt : Turn::Excerpt;
    }
    void notePiece(bool isLast) { m_events = isLast ? trace::eventCountOf(m_image) : 0; }
    /// Call it when this copy or the excerpt is complete. Returns true if the pull needs another request.
    [[nodiscard]] bool continuesPull(std::uint64_t eventsOfExcerpt) {
        const Turn ended = std::exchange(m_turn, Turn::Excerpt);
        if (ended == Turn::Excerpt && m_events < eventsOfExcerpt) {
            m_turn = Turn::AfterExcerpt;
        }
        return ended == Turn::BeforeExcerpt || m_turn == Turn::AfterExcerpt;
    }

  private:
    enum class Turn : std::uint8_t { BeforeExcerpt, Excerpt, AfterExcerpt };

    trace::RankImage m_image;
    TraceRange m_range;
    std::uint64_t m_events = 0;
    Turn m_turn = Turn::Excerpt;
};

} // namespace stopline::agent

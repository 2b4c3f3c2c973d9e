#pragma once

#include "replay/protocol/host/agent_mapping.h"
#include "tracelib/reader/trace_excerpter.h"

namespace stopline::agent {

/// Answers the debugger of a large job with the rank's last events. The agent's Session owns it.
class ExcerptService {
  public:
    explicit ExcerptService(Mapping& mapping) : m_mapping(mapping) {}

    /// From now on, update() prepares excerpts of this many events. 0 ends that.
    void expect(std::uint64_t events) { m_expected = events; }
    /// Counts the calls in the rank's new blocks.
    void update();
    /// Returns the body of the Trace frame. It has the rank's own blocks if no excerpt can be made.
    [[nodiscard]] std::string answer(const messages::Pull& pull);

  private:
    [[nodiscard]] trace::TraceExcerpter::Source source() const;

    Mapping& m_mapping;
    trace::TraceExcerpter m_excerpter;
    std::uint64_t m_expected = 0;
};

} // namespace stopline::agent

#include "replay/agent/live/excerpt_service.h"

#include "replay/protocol/trace_frame.h"

namespace stopline::agent {

trace::TraceExcerpter::Source ExcerptService::source() const {
    const MappingGuard& guard = m_mapping.guard();
    return {.header = guard.recordedHeader(),
            .staging = guard.staging(),
            .dictionary = guard.dictionary(),
            .blocksFrom = [this](std::uint64_t position) { return m_mapping.recordedBlocks(position); }};
}

void ExcerptService::update() {
    if (m_expected != 0 && m_excerpter.isBehind(m_mapping.guard().header())) {
        m_mapping.guard().lookAtAll();
        m_excerpter.follow(source(), m_expected);
    }
}

std::string ExcerptService::answer(const messages::Pull& pull) {
    if (pull.recentEvents == 0) {
        return m_mapping.copyForWindow(pull);
    }
    messages::Pull other = pull;
    other.blocks = kBeyondAllBlocks;
    const std::string body = m_mapping.copyForWindow(other);
    const std::optional<trace::TraceExcerpt> excerpt =
        m_excerpter.excerpt(source(), pull.knownEvents, pull.recentEvents, kMaxFrameBytes / 2);
    if (!excerpt) {
        m_expected = 0;
        other.blocks = 0;
        return m_mapping.copyForWindow(other);
    }
    return withExcerpt(body, pull,
                       {.start = excerpt->start, .blocks = excerpt->blocks, .lastEvent = excerpt->lastEvent});
}

} // namespace stopline::agent

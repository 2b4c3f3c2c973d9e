#include "replay/protocol/trace_frame.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/protocol/agent_protocol.h"
#include "tracelib/format/history_start.h"

#include <cstring>

namespace stopline::agent {

std::string withExcerpt(std::string_view body, const messages::Pull& pull, const ExcerptParts& excerpt) {
    TraceHeader parts{};
    std::memcpy(&parts, body.data(), sizeof parts);
    STOPLINE_ASSERT(parts.blocksBytes == 0 && parts.startBytes == 0, "an excerpt replaces no blocks");
    std::string mapped(body.substr(sizeof parts, parts.headerBytes));
    std::string_view rest = body.substr(sizeof parts + parts.headerBytes);
    if (!pull.wantsStaging) {
        rest.remove_prefix(parts.stagingBytes);
        parts.stagingBytes = 0;
        std::memset(mapped.data() + offsetof(trace::MappingHeader, stagedIds), 0, sizeof(std::uint32_t));
        std::memset(mapped.data() + offsetof(trace::MappingHeader, stagedTimes), 0, sizeof(std::uint32_t));
    }
    // A reader looks at the start only after a gap in the positions.
    constexpr std::uint64_t kGapBytes = 8;
    parts.blocksFrom = pull.blocks + (excerpt.start.empty() ? 0 : kGapBytes);
    parts.blocksBytes = excerpt.blocks.size();
    parts.startBytes = excerpt.start.size();
    parts.isExcerpt = 1;
    parts.excerptEnd = excerpt.lastEvent;
    std::string start(excerpt.start);
    if (!start.empty()) {
        std::memcpy(start.data() + offsetof(trace::HistoryStart, position), &parts.blocksFrom,
                    sizeof parts.blocksFrom);
    }
    std::string frame(reinterpret_cast<const char*>(&parts), sizeof parts);
    return frame.append(mapped).append(rest).append(excerpt.blocks).append(start);
}

} // namespace stopline::agent

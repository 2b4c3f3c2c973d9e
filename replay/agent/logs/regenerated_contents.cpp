#include "replay/agent/logs/regenerated_contents.h"

#include "gdbmi/base/process/shared_block.h"
#include "tracelib/format/control/other_contents.h"

namespace stopline::agent {

void RegeneratedContents::add(std::uint64_t position, std::string_view bytes) {
    m_files.write(trace::kContentStream, position, bytes);
    m_positions.insert(position);
    wakeReplays();
}

void RegeneratedContents::drop(ContentRange range) {
    m_positions.erase(m_positions.lower_bound(range.position),
                      m_positions.lower_bound(range.position + range.bytes));
    m_files.discard(trace::kContentStream, range);
}

void RegeneratedContents::releaseIfAwaited(trace::ReplayControl& replay) const {
    std::uint64_t awaited = replay.awaited.load();
    if (awaited != 0 && m_positions.contains(awaited - 1) &&
        replay.awaited.compare_exchange_strong(awaited, awaited | trace::kIsRegenerated)) {
        wakeReplays();
    }
}

void RegeneratedContents::wakeReplays() const {
    process::storeAndWake(m_control.restored, m_control.restored.load() + 1);
}

} // namespace stopline::agent

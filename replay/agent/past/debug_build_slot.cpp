#include "replay/agent/past/debug_build_slot.h"

#include "replay/protocol/debug_build_protocol.h"

#include <algorithm>

namespace stopline::agent {

std::string DebugBuildSlot::whyImpossible() const {
    if (m_rank.use == DataUse::Restored) {
        return "lacks the start of its history, which a debug build needs (record with --data=all)";
    }
    if (!m_rank.files.stillHas(trace::kCallStream, 0) || !m_rank.files.stillHas(trace::kContentStream, 0)) {
        return "has discarded the start of its data log, which a debug build needs (raise --log-size)";
    }
    if (m_rank.header().mpiLinked.load() == 0) {
        return "runs an interpreter or loads MPI later, and a debug build needs a program that is linked "
               "with MPI";
    }
    return m_rank.control.assignments.count.load() != 0
               ? "has been changed by your assignment, which a debug build cannot repeat"
               : "";
}

std::string DebugBuildSlot::select(const seek::Query& query, const RetentionLimits& limits) {
    const int number = query.mark.build;
    if (number == 0 && !query.is<debug_build::Request, debug_build::CompareRequest>()) {
        return {};
    }
    if (std::string why = whyImpossible(); !why.empty()) {
        return why;
    }
    if (m_build && !m_build->hasFailed() && (number == 0 || m_build->number() == number)) {
        return {};
    }
    const auto request = query.as<debug_build::Request>();
    if (!request) {
        return "no longer has that debug build";
    }
    const std::vector<pid_t> pids = m_rank.checkpoints.pids();
    if (m_rank.checkpoints.all().empty()) {
        return "has no checkpoints (raise --checkpoint-memory)";
    }
    if (m_build) {
        m_build->fail("has got another debug build");
        update(limits);
    }
    const pid_t earliest = pids[pids.size() - m_rank.checkpoints.all().size()];
    m_build = DebugBuild::create(number, request->path,
                                 {m_rank.control, m_rank.header(), earliest, m_rank.files.flush()}, m_gdb,
                                 m_signalMask);
    return m_build ? "" : "has no memory for a debug build";
}

/// Its checkpoints get what the job's own leave, and at least the quarter that is meant for replays.
void DebugBuildSlot::update(RetentionLimits limits) {
    if (!m_build) {
        return;
    }
    if (const std::string why = whyImpossible(); !why.empty()) {
        m_build->fail(why);
    }
    limits.firstLogByte = 0;
    limits.replaysAlone = false;
    limits.memoryBytes -= std::min(m_rank.checkpointBytes(), limits.memoryBytes / 4 * 3);
    for (const std::string& answer : m_build->update(limits)) {
        m_rank.window.send(Channel::Data, answer);
    }
}

} // namespace stopline::agent

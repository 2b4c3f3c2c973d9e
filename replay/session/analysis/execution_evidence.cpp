#include "replay/session/analysis/execution_evidence.h"

#include "replay/job/rank_table.h"
#include "replay/session/core/core.h"
#include "replay/session/record/current_recording.h"
#include "replay/session/record/record_system.h"
#include "replay/session/record/recorded_values.h"
#include "replay/session/record/recording_opener.h"
#include "replay/session/record/source_locator.h"

namespace stopline::replay {

namespace {

/// Agents report their state at intervals, so a trace that was just fetched can be newer.
agent::RankStatus latestStatus(const RankProcess& process) {
    agent::RankStatus status = process.link()->status();
    const std::vector<std::byte>& bytes = process.link()->image().header;
    const auto* header = reinterpret_cast<const trace::MappingHeader*>(bytes.data());
    if (bytes.size() >= sizeof *header && header->eventCount.load() > status.event.value()) {
        status.event = EventIndex(header->eventCount.load());
        status.insideCall = header->insideCall.load() != 0;
        status.inHold = header->inHold.load() != 0;
    }
    return status;
}

} // namespace

ExecutionEvidence::ExecutionEvidence(Core& core, RecordSystem& record)
    : m_ranks(core.ranks), m_recording(record.recording), m_opener(record.opener), m_sources(record.sources),
      m_values(record.recording.execution().values) {}

bool ExecutionEvidence::observe() {
    const std::vector<RankProcess*> live = m_ranks.liveProcesses();
    // A stopped rank makes no progress for its peers, so how long they wait says nothing.
    const bool anyHeld = std::ranges::any_of(
        live, [](const RankProcess* rank) { return rank->stopped() || rank->link()->status().inHold; });
    int failed = 0;
    for (const RankProcess* rank : live) {
        const agent::RankStatus& status = rank->link()->status();
        const bool waits = rank->view().phase == RankPhase::Running && status.insideCall && !status.inHold &&
                           status.event.value() > 1;
        m_stalls.observe(rank->rank(), status.event, waits);
        m_freeStalls.observe(rank->rank(), status.event, waits && !anyHeld);
        failed += stoppedByFailure(rank->view()) ? 1 : 0;
    }
    const std::array news{m_stalls.takeNews(), m_freeStalls.takeNews(),
                          std::exchange(m_failedRanks, failed) < failed};
    return std::ranges::count(news, true) > 0;
}

void ExecutionEvidence::forget() {
    m_stalls = {};
    m_freeStalls = {};
    m_atEnd.clear();
}

std::uint64_t ExecutionEvidence::events() const {
    std::uint64_t sum = 0;
    for (std::int32_t i = 0; i < m_recording.timeline().rankCount(); ++i) {
        sum += m_recording.timeline().lastEvent(RankId(i)).value();
    }
    return sum;
}

Evidence::Activity ExecutionEvidence::activityOf(RankId rank) const {
    using enum Evidence::Activity;
    const EventIndex last = m_recording.timeline().lastEvent(rank);
    const RankProcess* process = m_ranks.live(rank);
    if (process == nullptr) {
        const auto index = std::size_t(rank.value());
        return index < m_ranks.lastViews().size() && m_ranks.lastViews()[index].place == Place{last, true}
                   ? InCall
                   : Free;
    }
    const agent::RankStatus status = latestStatus(*process);
    if (status.event != last || stoppedByFailure(process->view())) {
        return status.event == last && process->view().why == StopWhy::ExitNoFinalize ? Exiting : Free;
    }
    return !status.insideCall || status.inHold                           ? Free
           : m_freeStalls.waitedMs(rank, last) >= StallTracker::kStuckMs ? Stuck
                                                                         : InCall;
}

Evidence ExecutionEvidence::collect() {
    Evidence evidence(m_recording.timeline());
    evidence.races = &m_recording.get().races();
    evidence.sourceOf = [this](RankId rank, CodeAddress site) {
        const SourceLocation place = m_sources.siteOf(rank, site);
        return FindingSource{place.file, place.line,
                             place.function.isEmpty() ? place.module : place.function};
    };
    const LoadedRecording* opened = m_opener.opened();
    if (opened != nullptr) {
        addRecordedRanks(evidence, *opened);
    }
    for (std::int32_t i = 0; i < evidence.timeline.rankCount(); ++i) {
        const RankId rank(i);
        const EventIndex last = evidence.timeline.lastEvent(rank);
        const RankProcess* live = m_ranks.live(rank);
        Evidence::Rank& state = evidence.ranks[std::size_t(i)];
        auto& [event, activity] = m_atEnd[rank];
        const bool movedOn =
            std::exchange(event, last) != last || (live != nullptr && live->link()->status().event > last);
        activity =
            std::max({movedOn ? Evidence::Activity::Free : activity, state.activity, activityOf(rank)});
        state.activity = activity;
        if (opened == nullptr) {
            const bool beyond =
                live != nullptr && m_recording.get().executed(rank) > m_recording.get().recordedBefore(rank);
            state.values = beyond ? live->link()->values() : m_values.of(rank);
        }
    }
    return evidence;
}

bool ExecutionEvidence::isInside(CallRef call) const {
    const RankProcess* process = m_ranks.current(call.rank);
    if (process == nullptr || process->ended()) {
        return m_opener.opened() != nullptr;
    }
    const agent::RankStatus status = latestStatus(*process);
    return status.insideCall && !status.inHold && status.event == m_recording.timeline().call(call).begin;
}

QString ExecutionEvidence::directory() const {
    return m_opener.opened() != nullptr ? QString::fromStdString(m_opener.opened()->file.directory)
                                        : m_recording.execution().spec.workingDirectory;
}

} // namespace stopline::replay

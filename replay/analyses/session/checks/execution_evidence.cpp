#include "replay/analyses/session/checks/execution_evidence.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/checks/findings/memory/build_findings.h"
#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/library_fault.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/recording_opener.h"
#include "replay/debugger/session/record/source_locator.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/describe/signals.h"
#include "tracelib/format/control/python_control.h"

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
        status.pollOpen = header->pollOpen.load() != 0;
        status.inHold = header->inHold.load() != 0;
    }
    return status;
}

/// A rank counts as running until gdb has reported its pause, and again before gdb has resumed it.
bool mayBeHeld(const RankProcess* rank) {
    const bool gdbHolds =
        !rank->tracedByAgent() && rank->gdb() != nullptr && rank->gdb()->state() == mi::GdbState::Stopped;
    return rank->stopped() || rank->link()->status().inHold ||
           (rank->view().phase == RankPhase::Running && (rank->pausing() || gdbHolds));
}

CallStack stackFromGdb(const QVector<mi::Frame>& frames) {
    CallStack stack;
    for (const mi::Frame& frame : frames) {
        FindingSource& source = stack.emplace_back();
        source.file = frame.fullName.isEmpty() ? frame.file : frame.fullName;
        source.line = frame.line;
        source.function = frame.function;
        source.module = frame.from;
        source.address = CodeAddress(frame.address);
    }
    return stack;
}

} // namespace

ExecutionEvidence::ExecutionEvidence(Core& core, RecordSystem& record)
    : m_ranks(core.ranks), m_recording(record.recording), m_opener(record.opener), m_sources(record.sources),
      m_valueLogs(record.valueLogs) {}

bool ExecutionEvidence::observe() {
    const std::vector<RankProcess*> live = m_ranks.liveProcesses();
    // A stopped rank makes no progress for its peers, so how long they wait says nothing.
    const bool anyHeld = std::ranges::any_of(live, mayBeHeld);
    int failed = 0;
    bool polls = false;
    for (const RankProcess* rank : live) {
        const agent::RankStatus& status = rank->link()->status();
        const bool waits = rank->view().phase == RankPhase::Running &&
                           (status.insideCall || status.pollOpen) && !status.inHold &&
                           status.event.value() > 1;
        polls = polls || (waits && status.pollOpen);
        m_stalls.observe(rank->rank(), status.event, waits);
        m_freeStalls.observe(rank->rank(), status.event, waits && !anyHeld);
        failed += stoppedByFailure(rank->view()) ? 1 : 0;
    }
    // A rank says in its check records that it only polls, which makes no event.
    constexpr qint64 kPollSearchMs = 1000;
    const bool pollsAreDue = polls && m_freeStalls.allStuck() && m_nextPollSearch.hasExpired();
    if (pollsAreDue) {
        m_nextPollSearch.setRemainingTime(kPollSearchMs);
    }
    const std::array news{m_stalls.takeNews(), m_freeStalls.takeNews(), pollsAreDue,
                          std::exchange(m_failedRanks, failed) < failed};
    return std::ranges::count(news, true) > 0;
}

void ExecutionEvidence::forget() {
    m_stalls = {};
    m_freeStalls = {};
    m_atEnd.clear();
    m_crashes.clear();
    m_forFacts.reset();
}

std::uint64_t ExecutionEvidence::events() const {
    std::uint64_t sum = 0;
    for (std::int32_t i = 0; i < m_recording.timeline().rankCount(); ++i) {
        sum += m_recording.timeline().lastEvent(RankId(i)).value();
    }
    return sum;
}

Evidence::Activity ExecutionEvidence::activityOf(RankId rank) {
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
    // The failures are known only as of the last fetch, but a rank that goes on polling has more each time.
    if (const auto& bytes = process->link()->image().header;
        status.pollOpen && bytes.size() >= sizeof(trace::MappingHeader)) {
        const auto* header = reinterpret_cast<const trace::MappingHeader*>(bytes.data());
        const bool stays = m_stalls.stillPolls(rank, header->pollFailures.load()) &&
                           m_freeStalls.waitedMs(rank, last) >= StallTracker::kStuckMs;
        return stays ? Stuck : Free;
    }
    if (!status.insideCall || status.inHold) {
        return Free;
    }
    return m_freeStalls.waitedMs(rank, last) >= StallTracker::kStuckMs ? Stuck : InCall;
}

void ExecutionEvidence::addLinesOfJob(Evidence& evidence) const {
    const auto recordedModule = evidence.moduleAt;
    evidence.moduleAt = [this, recordedModule](RankId rank, CodeAddress site) {
        const SourceLines* lines = m_sources.linesOf(rank);
        const QString path = recordedModule(rank, site);
        return path.isEmpty() && lines != nullptr ? lines->moduleAt(site) : path;
    };
    evidence.framesAt = [this, recordedModule, anyModule = evidence.moduleAt,
                         recorded = evidence.framesAt](RankId rank, CodeAddress site) {
        if (trace::mayBePythonSite(site.value()) && anyModule(rank, site).isEmpty()) {
            const SourceLocation line = m_sources.siteOf(rank, site);
            return CallStack{{line.file, line.line, line.function}};
        }
        const SourceLines* lines = m_sources.linesOf(rank);
        if (lines == nullptr || !recordedModule(rank, site).isEmpty()) {
            return recorded(rank, site);
        }
        SourceLine line = lines->ofReturnAddress(site);
        line.function = line.function.isEmpty() ? line.module : line.function;
        return inlinedFrames(line, std::identity());
    };
}

bool ExecutionEvidence::readsCrash(RankId rank, const std::function<void()>& done) {
    constexpr int kMostFrames = 64;
    RankProcess* process = m_ranks.live(rank);
    if (process == nullptr || !process->stopped() || process->view().why != StopWhy::Signal) {
        return false;
    }
    const int signal = signalOfName(process->lastStop().signalName);
    if (!isOwnFault(signal)) {
        return false;
    }
    const EventIndex event = process->view().place.event;
    if (!m_crashes.contains(rank) || m_crashes[rank].event != event) {
        m_crashes[rank] = {event, signal, std::nullopt};
        askFaultyPart(*process, [this, rank](trace::LibraryPart part) { // answered before the stack
            if (m_crashes.contains(rank)) {
                m_crashes[rank].faultyPart = part;
            }
        });
        readSourceStack(process, process->thread(), kMostFrames,
                        [this, rank, done](const Result<QVector<mi::Frame>>& frames) {
                            if (m_crashes.contains(rank)) {
                                m_crashes[rank].stack = frames ? stackFromGdb(frames.value()) : CallStack();
                            }
                            done();
                        });
    }
    return !m_crashes[rank].stack;
}

bool ExecutionEvidence::readsCrashes(const std::function<void()>& done) {
    bool due = false;
    for (const RankProcess* process : m_ranks.liveProcesses()) {
        due = readsCrash(process->rank(), done) || due;
    }
    return due;
}

CallStack ExecutionEvidence::stackAt(RankId rank, const std::vector<std::uint64_t>& addresses) const {
    if (RankProcess* live = m_ranks.live(rank); live != nullptr && live->debugBuild().isShown()) {
        return stackInBuild(live->debugBuild().lines(), addresses).frames;
    }
    Evidence evidence(m_recording.timeline());
    addLinesOfJob(evidence);
    CallStack frames;
    for (const std::uint64_t address : addresses) {
        frames.emplace_back().address = CodeAddress(address);
    }
    return evidence.resolve(rank, frames).frames;
}

CallFacts ExecutionEvidence::factsOf(CallRef call) {
    if (!hasCall(m_recording.timeline(), call)) {
        return {};
    }
    const bool known = m_forFacts && std::size_t(call.rank.value()) < m_forFacts->ranks.size() &&
                       m_recording.timeline().call(call).begin <= m_factEvents[call.rank];
    if (!known) {
        m_forFacts.emplace(collect());
        for (std::int32_t i = 0; i < m_recording.timeline().rankCount(); ++i) {
            m_factEvents[RankId(i)] = m_recording.timeline().lastEvent(RankId(i));
        }
    }
    return m_forFacts->factsOf(call);
}

Evidence ExecutionEvidence::collect() {
    Evidence evidence(m_recording.timeline());
    evidence.races = &m_recording.get().races();
    // The addresses are those of the file that the job replays, or else of the job.
    if (m_opener.file() != nullptr) {
        useRecordedSites(evidence, *m_opener.file());
    } else {
        evidence.rankWithSameCode = [this,
                                     first = std::map<const SourceLines*, RankId>()](RankId rank) mutable {
            const SourceLines* lines = m_sources.linesOf(rank);
            return lines != nullptr ? first.try_emplace(lines, rank).first->second : rank;
        };
    }
    addLinesOfJob(evidence);
    const LoadedRecording* opened = m_valueLogs.endedJob();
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
        // The program may have handled the signal and gone on.
        if (const auto crash = m_crashes.find(rank);
            crash != m_crashes.end() && crash->second.event == last) {
            state.signal = crash->second.signal;
            state.faultyPart = crash->second.faultyPart;
            state.stackAtSignal = crash->second.stack.value_or(CallStack());
        }
        if (opened == nullptr) {
            state.values = m_valueLogs.of(rank);
        }
    }
    return evidence;
}

bool ExecutionEvidence::isInside(CallRef call) const {
    const RankProcess* process = m_ranks.current(call.rank);
    if (process == nullptr || process->ended() || m_ranks.restored()) {
        return m_valueLogs.endedJob() != nullptr;
    }
    const agent::RankStatus status = latestStatus(*process);
    return (status.insideCall || status.pollOpen) && !status.inHold &&
           status.event == m_recording.timeline().call(call).begin;
}

QString ExecutionEvidence::directory() const {
    const LoadedRecording* opened = m_valueLogs.endedJob();
    return opened != nullptr ? fromNative(opened->file.directory)
                             : m_recording.execution().spec.workingDirectory;
}

} // namespace stopline::replay

#include "replay/agent/images/flight_service.h"

#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/shared_block.h"
#include "gdbmi/base/processor/restoration.h"
#include "replay/agent/images/checkpoint_description.h"
#include "replay/agent/images/image_error.h"
#include "replay/agent/images/process_description.h"
#include "replay/agent/live/pmix_connection.h"
#include "replay/agent/logs/thread_rings.h"
#include "replay/agent/plans/timer_limit.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/agent_program.h"
#include "replay/protocol/wire.h"
#include "tracelib/format/control/recorder_holds.h"

#include <csignal>

namespace stopline::agent {

namespace {

constexpr const char* kTimerWouldExpire = "a timer of the program would have expired during the pause";

std::uint64_t lastEventInLog(DataLogFiles& files, const trace::CheckpointInfo& since) {
    const std::uint64_t begin = since.position.bytes[trace::kCallStream];
    const std::uint64_t end = std::max(files.flush().bytes[trace::kCallStream], begin);
    const std::string calls = files.read(trace::kCallStream, {begin, end - begin});
    std::uint64_t event = since.event;
    for (auto rest = std::as_bytes(std::span(calls));
         const trace::CallRecord* record = trace::validRecord(rest);) {
        event = record->event;
        rest = rest.subspan(record->bytes);
    }
    return event;
}

} // namespace

FlightService::FlightService(Connection& recorder, Mapping& mapping, trace::DataControl& control,
                             DataLogFiles& files, CheckpointSet& checkpoints, std::uint32_t holds)
    : m_recorder(recorder), m_mapping(mapping), m_control(control), m_files(files),
      m_checkpoints(checkpoints), m_live(mapping, control), m_records(holds != 0) {
    m_control.holdsFailure = holds;
    m_control.timers.isOn = m_records ? 1 : 0;
}

void FlightService::obey(const Command& command) {
    command.dispatch(
        [&](const flight::KeepRequest& request) { keep(request); },
        [&](const flight::SaveRequest& request) {
            try {
                m_writer.reset();
                m_writer = prepareImage(request);
                m_recorder.send(Channel::Data,
                                encodeData({DataHeader::Kind::ImageSize, m_writer->image().dataBytes()}, {}));
            } catch (const ImageError& error) {
                m_recorder.send(Channel::Data, encodeData({DataHeader::Kind::NoImage, 0}, error.what()));
            }
        },
        [&](const flight::WriteRequest& request) {
            if (m_writer) {
                m_writer->start(request, m_recorder);
                followWriter();
            }
        },
        [&](const flight::UnstopRequest& request) { letRankGoOn(request.isForTimer); },
        [&](const flight::ResumeRequest& request) { resume(request); });
}

void FlightService::letRankGoOn(bool isForTimer) {
    if (isForTimer) {
        m_pauseBegin = 0;
        m_mustGoOn = true;
    }
    if (m_live.isAtEnd()) {
        return;
    }
    releaseRank(isForTimer ? kTimerWouldExpire : "the job had to go on");
}

std::int64_t FlightService::pauseLimit() const {
    if (m_pauseBegin == 0) {
        return TimerLimit::kNever;
    }
    const pid_t rank = m_mapping.guard().header().pid.load();
    return std::min(TimerLimit::of(m_control.timers, rank, m_pauseBegin).endNs, m_jobLimit);
}

/// This rank may be waiting for a stopped one, so the recorder must release them all.
void FlightService::watchTimers() {
    if (monotonicNs() >= pauseLimit()) {
        m_recorder.send(Channel::Data, encodeData({DataHeader::Kind::TimerIsNear, 0}, {}));
        letRankGoOn(true);
    }
    if (m_mustGoOn && m_live.holdsAtNan()) {
        process::storeAndWake(m_control.holdsFailure, m_control.holdsFailure.load() & ~trace::kHoldAtNan);
    }
}

void FlightService::resume(const flight::ResumeRequest& request) {
    m_pauseBegin = 0;
    m_mustGoOn = false;
    releaseRank("the save is over");
    if (m_writer) {
        m_writer->cancel("the save is over");
    }
    m_kept.clear();
    if (request.releasesFailures) {
        m_pmixConnection.emplace();
        process::storeAndWake(m_control.holdsFailure, 0);
    } else if (request.releasesNans) {
        process::storeAndWake(m_control.holdsFailure, m_control.holdsFailure.load() & ~trace::kHoldAtNan);
    }
}

void FlightService::releaseRank(const std::string& why) {
    if (m_live.stopped() == nullptr) {
        return;
    }
    if (m_writer && m_writer->image().isFinalState()) {
        m_writer->cancel(why);
    }
    m_whyReleased = why;
    m_live.release();
}

void FlightService::followWriter() {
    constexpr std::int64_t kProgressPeriodNs = 500'000'000;
    if (m_writer && m_writer->isOver()) {
        m_recorder.send(Channel::Data, std::exchange(m_writer, nullptr)->result());
    } else if (m_writer && monotonicNs() > m_progressTime + kProgressPeriodNs) {
        m_progressTime = monotonicNs();
        m_recorder.send(Channel::Data,
                        encodeData({DataHeader::Kind::ImageProgress, m_writer->writtenBytes()}, {}));
    }
}

void FlightService::update() {
    const bool initialised = m_mapping.header().worldRank.load() >= 0;
    if (const pid_t pid = m_mapping.header().pid.load(); initialised && !std::exchange(m_hasSeenInit, true)) {
        m_libraries.holdUsersCode(pid);
    }
    followWriter();
    if (!m_records) {
        return;
    }
    if (!m_pmixConnection && initialised) {
        m_pmixConnection = copyPmixConnection(m_mapping.header().pid.load());
    }
    m_live.update();
    watchTimers();
    if (!m_recorder.open()) {
        releaseRank("the connection to the recorder was lost");
    } else if (const std::string why = m_live.whyRelease(); !why.empty()) {
        releaseRank(why);
    }
}

void FlightService::reaped(pid_t pid, int status) {
    for (const Kept& one : m_kept) {
        one.process->reaped(pid, status);
    }
}

/// The end event of a call is counted a moment before the call is in the log.
std::uint64_t FlightService::loggedEvent() const {
    constexpr int kMostLooks = 200;
    for (int look = 0;; ++look) {
        m_mapping.guard().look();
        const trace::MappingHeader& header = m_mapping.guard().header();
        if (header.insideCall.load() != 0 || header.pollOpen.load() != 0 || m_control.inCall.load() == 0) {
            return header.eventCount.load();
        }
        if (look == kMostLooks || m_live.stopped() != nullptr) { // a signal may have struck in that moment
            const std::uint64_t event = header.eventCount.load();
            const auto newest = nearestCheckpoint(m_checkpoints.all(), event);
            const bool endIsMissing =
                event % 2 == 0 && newest && lastEventInLog(m_files, m_checkpoints.all()[*newest]) < event;
            return endIsMissing ? event - 1 : event;
        }
        ::usleep(500);
    }
}

/// Newest first. An image has no room for a stop of the debugger, or for the user's assignments.
std::vector<trace::CheckpointInfo> FlightService::chooseCheckpoints(std::uint64_t nearEvent) const {
    std::vector<trace::CheckpointInfo> all;
    std::ranges::copy_if(
        m_checkpoints.all(), std::back_inserter(all), [this](const trace::CheckpointInfo& one) {
            return m_records || (one.kind != trace::CheckpointKind::AtStop &&
                                 (one.replayed == 0 || one.replayed == trace::kStandsInForLive) &&
                                 one.assignments == m_control.assignments.count.load());
        });
    std::vector<trace::CheckpointInfo> chosen;
    const std::optional<std::size_t> newest = nearestCheckpoint(all, m_lastEvent);
    if (!newest) {
        return chosen;
    }
    chosen.push_back(all[*newest]);
    for (const std::size_t older : {nearestCheckpoint(all, nearEvent).value_or(0), std::size_t{0}}) {
        if ((older == 0 || nearEvent != 0) && all[older].position.calls < chosen.back().position.calls) {
            chosen.push_back(all[older]);
        }
    }
    return chosen;
}

void FlightService::keep(const flight::KeepRequest& request) {
    m_live.release();
    m_writer.reset();
    m_kept.clear();
    m_pauseBegin = m_records && request.jobGoesOn ? monotonicNs() : 0;
    m_mustGoOn = false;
    m_jobLimit = TimerLimit::kNever;
    flight::Kept answer;
    answer.handlesTermination = m_records && m_live.handlesTermination();
    const bool hasHistory = !m_checkpoints.all().empty() && m_control.limit.load() == trace::DataLimit::None;
    if (request.stopping == flight::Stopping::All ||
        (request.stopping == flight::Stopping::WithoutHistory && !hasHistory)) {
        stopRank(request, answer);
    }
    m_lastEvent = loggedEvent();
    m_rings = copyThreadRings(m_control); // first, so that the log has all earlier steps
    m_logEnd = m_files.flush();
    if (m_control.limit.load() == trace::DataLimit::None) {
        keepCheckpoints(request.nearEvent, answer);
    }
    answer.checkpoints = m_kept.size();
    if (const std::int64_t limit = pauseLimit(); limit != TimerLimit::kNever) {
        answer.mostPauseNs = limit - m_pauseBegin;
    }
    if (m_kept.empty() && m_control.assignments.count.load() != 0) {
        answer.whyNoCheckpoint = "it has taken no checkpoint since your assignment";
    }
    m_recorder.send(Channel::Data, encodeData({DataHeader::Kind::Kept, 0}, wire::encode(answer)));
}

void FlightService::stopRank(const flight::KeepRequest& request, flight::Kept& answer) {
    if (request.terminates && answer.handlesTermination) {
        answer.whyNoFinalState = "the program handles SIGTERM, and must not be delayed";
        return;
    }
    try {
        m_live.stop(request.jobGoesOn);
        m_finalState = m_live.describe();
        processor::Registers shown;
        std::ranges::copy(m_finalState.threads[m_finalState.shown].registers, std::begin(shown.words));
        answer.registers = shown.inDwarfOrder();
        answer.hasFinalState = true;
    } catch (const ImageError& error) {
        m_live.release();
        answer.whyNoFinalState = error.what();
    }
}

void FlightService::keepCheckpoints(std::uint64_t nearEvent, flight::Kept& answer) {
    trace::LogPosition end = m_logEnd;
    const std::vector<pid_t> pids = m_checkpoints.pids();
    const std::uint64_t charge = pids.empty() ? 0 : process::CommitRoom::chargeOf(pids.back());
    for (const trace::CheckpointInfo& checkpoint : chooseCheckpoints(nearEvent)) {
        if (!process::CommitRoom::read().allows(charge * std::uint64_t(launcherPlace().localSize))) {
            answer.whyNoCheckpoint = "the host's commit limit has no room to fork its checkpoint";
            return;
        }
        auto process = std::make_unique<ReplayProcess>(m_mapping.guard().header(), end);
        if (!process->valid()) {
            return;
        }
        process->replay().image.wanted = 1;
        m_checkpoints.startAt(*process, checkpoint);
        m_kept.push_back({std::move(process), checkpoint, std::exchange(end, checkpoint.position)});
    }
}

std::unique_ptr<ImageWriter> FlightService::prepareImage(const flight::SaveRequest& request) {
    CheckpointImage image;
    MemorySaver::Source source;
    m_jobLimit = m_pauseBegin + std::min(request.mostPauseNs, TimerLimit::kNever - m_pauseBegin);
    if (request.finalState) {
        if (m_live.stopped() == nullptr) {
            throw ImageError(m_whyReleased);
        }
        source = {.process = m_live.stopped()->pid(), .stopped = m_live.stopped()};
        source.checkTime = [this] {
            if (monotonicNs() >= pauseLimit()) {
                throw ImageError(kTimerWouldExpire);
            }
        };
        image.finalState = m_finalState;
        image.checkpoint = {
            .kind = trace::CheckpointKind::AtStop, .event = m_lastEvent, .position = m_logEnd};
        image.logEnd = m_logEnd;
        image.process = describeLiveProcess(source.process);
        image.pointerKeys = processor::readPointerKeys(source.process);
        image.entry = {.entry = m_control.end.entry,
                       .control = m_control.end.control,
                       .programBreak = image.process.heapBegin}; // until the heap is found
    } else if (request.checkpoint < m_kept.size()) {
        const Kept& kept = m_kept[request.checkpoint];
        image = describeCheckpoint(*kept.process, kept.checkpoint);
        image.logEnd = kept.logEnd;
        source.process = kept.process->pid();
        source.checkTime = [this] { watchTimers(); };
    } else {
        throw ImageError("its checkpoints are no longer kept");
    }
    describeRank(m_mapping.guard().header(), image);
    image.save = request.save;
    image.order = request.order;
    image.age = request.age;
    image.keyName = request.keyName;
    image.lastEvent = m_lastEvent;
    image.rings = image.age == 0 ? m_rings : std::vector<ImageRing>();
    return std::make_unique<ImageWriter>(std::move(image), request.key, source, m_libraries, m_files);
}

} // namespace stopline::agent

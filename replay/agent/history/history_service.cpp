#include "replay/agent/history/history_service.h"

#include "gdbmi/base/process/process_end.h"
#include "gdbmi/base/process/process_tree.h"
#include "gdbmi/base/process/shared_block.h"
#include "replay/protocol/wire.h"

#include <csignal>
#include <sys/stat.h>

namespace stopline::agent {

using trace::CheckpointSlot;

namespace {

constexpr std::int64_t kHistorySecondNs = 1'000'000'000;

dev_t deviceOfHistory(const history::HistoryFolder& folder) {
    struct stat status {};
    ::stat(folder.path.c_str(), &status);
    return status.st_dev;
}

/// Follows "because". Empty if the limit of the log tells.
const char* obstacleText(trace::CountingObstacle obstacle) {
    switch (obstacle) {
    case trace::CountingObstacle::FailedCall:
        return "an MPI call has failed, so its messages can no longer be counted";
    case trace::CountingObstacle::CombinedRequest:
        return "it uses MPI_Isendrecv, whose messages cannot be counted";
    case trace::CountingObstacle::ForeignPeer:
        return "it communicates with a process outside the job";
    case trace::CountingObstacle::None:
        break;
    }
    return "";
}

} // namespace

HistoryService::HistoryService(history::RankSettings settings, Connection& recorder, Mapping& mapping,
                               trace::DataControl& control, DataLogFiles& files,
                               const OwnLibraries& libraries)
    : m_settings(std::move(settings)), m_recorder(recorder), m_mapping(mapping), m_control(control),
      m_files(files), m_libraries(libraries),
      m_holdsLog(files::DiskFlag::Meaning::HoldsLog, deviceOfHistory(m_settings.folder)),
      m_needsRoom(files::DiskFlag::Meaning::NeedsRoom, deviceOfHistory(m_settings.folder)) {
    trace::HistoryControl& library = m_control.history;
    library.isOn = 1;
    library.hashesAll = m_settings.hashesAll ? 1 : 0;
    library.longestPauseNs = m_settings.longestPauseNs;
    library.second = 1;
    m_control.timers.isOn = m_settings.ignoresTimers ? 0 : 1;
    if (!m_shared.valid()) {
        endLog("its agent has no memory");
        return;
    }
    m_logWriter.emplace("stopline-log", m_shared->failure,
                        [&] { LogWriter(m_settings, *m_shared, library, m_files).run(); });
    obey({.kind = history::Order::Kind::Cut, .set = 1, .mostImageBytes = m_settings.mostImageBytes});
}

HistoryService::~HistoryService() {
    constexpr std::int64_t kLastBlockPatienceNs = 5 * kHistorySecondNs;
    release();
    if (m_logWriter) {
        askForLastBlock();
        m_logWriter->awaitEnd(kLastBlockPatienceNs);
    }
}

void HistoryService::askForLastBlock() {
    feedWriter();
    // The writer will take no further flush, so the last one replaces those for which its queue has no room.
    if (!m_flushes.empty()) {
        m_shared->lastFlush = m_flushes.back();
        m_flushes.clear();
    }
    m_shared->isLast = 1;
    ringWriter();
}

void HistoryService::obey(const history::Order& order) {
    using Kind = history::Order::Kind;
    if (order.kind == Kind::Discard) {
        m_logWriter.reset();
        endLog("the recorder has ended the history");
    } else if (order.kind == Kind::End && m_logWriter) {
        failCut({});
        askForLastBlock(); // watchLog() ends the log after the writer
    } else if (m_report.hasEnded) {
        return;
    } else if (order.kind == Kind::JobEnds || order.kind == Kind::JobGoesOn) {
        noteActivity();
        m_countsActivity = order.kind == Kind::JobGoesOn;
    } else if (order.kind == Kind::ReadCounts && order.set == m_order.set) {
        m_shared->readableCut = std::uint32_t(order.set);
        ringWriter();
    } else if (order.kind == Kind::Abandon && order.set == m_order.set) {
        failCut({});
    } else if (order.kind == Kind::Close && order.set == m_order.set) {
        m_pauseWatch.close();
    } else if (order.kind == Kind::Ask) {
        m_report.room = m_pauseWatch.answer(order.set);
    } else if (order.kind == Kind::Cut && order.set > m_order.set) {
        release();
        m_report.set = order.set;
        m_report.cut = Cut::Awaited;
        m_report.why.clear();
        m_report.urgency.clear();
        m_order = order;
        if (order.set > 1) {
            m_pauseWatch.open(order.mostPauseNs);
        }
        m_control.history.wantedCut = std::uint32_t(order.set);
    }
}

void HistoryService::endPause() {
    constexpr std::int64_t kPatienceNs = 5 * kHistorySecondNs;
    constexpr useconds_t kLookUs = 500;
    const trace::HistoryControl& library = m_control.history;
    const auto isPaused = [&] { return library.resumedCut.load() < library.forkedCut.load(); };
    if (isPaused() && (m_report.cut == Cut::Awaited || m_report.cut == Cut::Writing)) {
        failCut("the job is being saved");
    }
    const pid_t rank = m_mapping.guard().header().pid.load();
    for (const std::int64_t deadline = monotonicNs() + kPatienceNs;
         isPaused() && !process::hasEnded(rank) && monotonicNs() < deadline;) {
        ::usleep(kLookUs);
    }
}

void HistoryService::storeLog() {
    if (m_logWriter) {
        feedWriter();
        ++m_shared->storeRequests;
        ringWriter();
    }
    m_reportTime = 0;
}

void HistoryService::feedWriter() {
    const trace::LogPosition end = m_files.flush();
    // While the writer is held up, the time at which the log got so far is the one that counts.
    if (m_flushes.empty() || m_flushes.back().position.calls != end.calls ||
        m_flushes.back().position.totalBytes() != end.totalBytes()) {
        m_flushes.push_back({.timeNs = now(), .position = end});
    }
    passFlushes();
}

void HistoryService::passFlushes() {
    std::uint64_t given = m_shared->givenFlushes.load();
    for (; !m_flushes.empty() && given - m_shared->takenFlushes.load() < LogWriterControl::kFlushes;
         ++given) {
        m_shared->flushes[given % LogWriterControl::kFlushes] = m_flushes.front();
        m_flushes.pop_front();
    }
    m_shared->givenFlushes = given;
    ringWriter();
}

void HistoryService::ringWriter() {
    process::storeAndWake(m_shared->bell, m_shared->bell + 1);
}

void HistoryService::noteActivity() {
    const std::uint64_t event = m_mapping.guard().header().eventCount;
    if (std::exchange(m_seenEvent, event) != event && m_countsActivity) {
        m_report.activeNs = now();
    }
}

void HistoryService::update(std::uint64_t mostBacklogBytes) {
    m_control.history.second = std::uint32_t(std::max<std::int64_t>(now() / kHistorySecondNs, 0) + 1);
    watchLog(mostBacklogBytes);
    advanceCut();
    watchPause();
    watchDisk();
    m_report.lacksAtomicOrder = m_control.history.lacksAtomicOrder.load() != 0;
    report();
}

void HistoryService::watchLog(std::uint64_t mostBacklogBytes) {
    if (!m_logWriter) {
        return;
    }
    m_report.logSet = m_shared->logSet;
    m_report.logBytes = m_shared->storedBytes;
    m_report.countsSet = m_shared->storedCut;
    if (m_logWriter->isOver()) {
        m_report.roomRequests += m_logWriter->lackedRoom() ? 1U : 0U;
        const std::string why = m_logWriter->whyFailed();
        m_logWriter.reset();
        return endLog(why);
    }
    const trace::LogPosition read{
        .bytes = {m_shared->readBytes[trace::kCallStream], m_shared->readBytes[trace::kContentStream]}};
    if (m_files.end().totalBytes() - read.totalBytes() > mostBacklogBytes) {
        m_logWriter.reset();
        return endLog("its disk does not keep up with its log (raise --log-size)");
    }
    if (m_control.limit.load() == trace::DataLimit::Disk) { // the local files are about to be emptied
        m_logWriter.reset();
        return endLog({});
    }
    const bool isCutOpen = m_report.cut != Cut::Stored && m_report.cut != Cut::Failed;
    const bool hasEnded = m_control.limit.load() != trace::DataLimit::None;
    if (m_feedTicks.takeTick() || isCutOpen || hasEnded || !m_flushes.empty()) {
        feedWriter();
        discardReadLog(read, mostBacklogBytes);
    }
    if (m_control.limit.load() != trace::DataLimit::None) {
        endLog(obstacleText(m_control.history.obstacle));
    } else {
        noteActivity();
    }
}

/// Punching a hole has a high fixed cost.
void HistoryService::discardReadLog(const trace::LogPosition& read, std::uint64_t mostBacklogBytes) {
    constexpr std::uint64_t kHoleBytes = std::uint64_t{1} << 20;
    if (read.totalBytes() >= m_discardedBytes + std::min(kHoleBytes, mostBacklogBytes / 8)) {
        m_discardedBytes = read.totalBytes();
        m_files.discardBefore(read);
    }
}

/// A write of the program waits a few seconds for room; see disk_room.h.
void HistoryService::watchDisk() {
    constexpr std::int64_t kLookNs = kHistorySecondNs / 2;
    if (monotonicNs() >= m_diskLookTime + kLookNs) {
        m_diskLookTime = monotonicNs();
        m_holdsLog.raise();
        m_report.roomRequests += m_needsRoom.isRaised() ? 1U : 0U;
    }
}

void HistoryService::watchPause() {
    // No rank pauses for the first set before the end of MPI_Init.
    const bool isFirstCut = m_order.set == 1 && m_report.cut == Cut::Writing;
    if (isFirstCut && !m_pauseWatch.isOpen()) {
        m_pauseWatch.open(m_order.mostPauseNs);
    }
    const std::string urgency = m_pauseWatch.look();
    if (urgency.empty() || !m_report.urgency.empty()) {
        return;
    }
    if (m_report.cut == Cut::Awaited || m_report.cut == Cut::Writing) {
        failCut("it " + urgency);
    } else {
        m_report.urgency = urgency;
    }
}

void HistoryService::advanceCut() {
    const trace::HistoryControl& library = m_control.history;
    const bool hasResumed = library.resumedCut.load() == m_order.set; // then the next word is final
    const std::string whyEnded =
        library.takenCut.load() == m_order.set ? PauseWatch::whyEnded(m_control.pause.end.load()) : "";
    if (!whyEnded.empty() && m_report.cut != Cut::Failed) {
        failCut(whyEnded);
    }
    const bool isOpen = m_report.cut == Cut::Awaited || m_report.cut == Cut::Writing;
    const bool hasForked = library.forkedCut.load() == m_order.set;
    if (!isOpen || (!hasForked && m_control.historySlot.state.load() == CheckpointSlot::State::Ready &&
                    library.takenCut.load() != m_order.set)) {
        release(); // also for a cut that the rank has made after its set was given up
    } else if (m_image) {
        m_report.cut = m_image->state();
        m_report.imageBytes = m_image->bytes();
        m_report.storedBytes = m_report.cut == Cut::Written ? m_image->storedBytes() : 0;
        m_report.roomRequests += m_image->lackedRoom() ? 1U : 0U;
        if (m_report.cut == Cut::Failed) {
            failCut(m_image->whyFailed());
        } else if (m_report.cut != Cut::Writing) {
            m_control.pause.writtenCut = m_report.cut == Cut::Written ? std::uint32_t(m_order.set) : 0;
            release();
        }
    } else if (hasForked) {
        startImage();
    }
    if (!hasResumed) {
        return;
    }
    m_report.pauseNs = library.pauseNs;
    if (m_report.cut == Cut::Written && m_shared->countedCut.load() == m_order.set) {
        m_report.cut = Cut::Stored;
    }
}

void HistoryService::startImage() {
    constexpr std::int64_t kForkPatienceNs = 30 * kHistorySecondNs;
    m_report.cut = Cut::Writing;
    m_forkTime = m_forkTime != 0 ? m_forkTime : monotonicNs();
    const CheckpointSlot::State state = m_control.historySlot.state.load();
    if (m_control.history.wasRefused != 0 && m_control.forkHazard.load() != trace::ForkHazard::None) {
        failCut("it has registered memory that cannot be forked");
    } else if (m_control.history.wasRefused != 0 &&
               m_control.refusal.load() == trace::DataLimit::BusyThread) {
        failCut("it has a thread that cannot be interrupted");
    } else if (m_control.history.wasRefused != 0 && m_control.room.refusal != trace::DataLimit::None) {
        failCut("the host's commit limit has no room for its forks (vm.overcommit_memory is 2)");
    } else if (state == CheckpointSlot::State::Free || monotonicNs() > m_forkTime + kForkPatienceNs) {
        failCut("it could not fork (check ulimit -u and the free memory)");
    } else if (state == CheckpointSlot::State::Ready) {
        m_image.emplace(SetImage::Source{.settings = m_settings,
                                         .header = m_mapping.guard().header(),
                                         .checkpoint = m_control.historySlot,
                                         .pause = m_control.pause,
                                         .libraries = m_libraries,
                                         .log = m_files},
                        m_order);
    }
}

void HistoryService::release() {
    m_image.reset();
    m_forkTime = 0;
    CheckpointSlot& slot = m_control.historySlot;
    const std::uint32_t forked = m_control.history.forkedCut.load();
    // The rank takes a slot that is free after its fork for a refusal.
    if (slot.state.load() == CheckpointSlot::State::Ready && forked == m_control.history.takenCut.load()) {
        // The program can overwrite the slot.
        if (const pid_t pid = slot.pid.load(); pid > 0 && process::isDescendant(pid)) {
            ::kill(pid, SIGKILL);
        }
        slot.request = 0;
        slot.state = CheckpointSlot::State::Free;
    }
    if (m_control.history.releasedCut.load() < forked) {
        process::storeAndWake(m_control.history.releasedCut, forked);
    }
}

void HistoryService::failCut(const std::string& why) {
    if (!m_report.hasEnded) {
        m_report.why = why;
    }
    m_report.cut = Cut::Failed;
    m_pauseWatch.close();
    if (m_shared.valid()) {
        m_shared->abandonedCut = std::uint32_t(m_order.set);
    }
    release();
}

void HistoryService::endLog(const std::string& why) {
    if (std::exchange(m_report.hasEnded, true)) {
        return;
    }
    m_report.why = why;
    failCut({});
    if (trace::DataLimit none = trace::DataLimit::None;
        m_control.limit.compare_exchange_strong(none, trace::DataLimit::Disk)) {
        m_control.diskError = EIO;
    }
}

void HistoryService::report() {
    history::RankReport routine = m_told;
    routine.activeNs = m_report.activeNs;
    const bool isDue = routine != m_report || monotonicNs() > m_reportTime + kHistorySecondNs;
    if (isDue && m_report != m_told) {
        m_told = m_report;
        m_reportTime = monotonicNs();
        m_recorder.send(Channel::Data, encodeData({DataHeader::Kind::History, 0}, wire::encode(m_report)));
    }
}

void HistoryService::reaped(pid_t pid, int status) {
    if (pid == m_mapping.guard().header().pid.load() && !m_report.hasEnded) {
        noteActivity();
        m_reportTime = 0;
        report();
    }
    if (m_logWriter) {
        m_logWriter->reaped(pid, status);
    }
    if (m_image) {
        m_image->reaped(pid, status);
    }
}

} // namespace stopline::agent

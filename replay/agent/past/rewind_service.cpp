#include "replay/agent/past/rewind_service.h"

#include "gdbmi/base/process/host_limits.h"
#include "gdbmi/base/process/process_use.h"
#include "gdbmi/base/process/shared_block.h"
#include "replay/agent/images/image_restorer.h"
#include "replay/protocol/background_protocol.h"
#include "replay/protocol/debug_build_protocol.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/agent_program.h"
#include "replay/protocol/host/buffer_reuse.h"
#include "replay/protocol/search_requests.h"
#include "replay/protocol/verify_protocol.h"
#include "replay/protocol/wire.h"
#include "tracelib/format/control/recorder_holds.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace stopline::agent {

namespace {

constexpr std::uint64_t kCheckpointsPerHost = 512;
constexpr std::int64_t kDestinationNs = 5'000'000'000;
constexpr std::uint64_t kLogPieceBytes = std::uint64_t{1} << 20;

/// The debugger listens at another address for each job. main() removes the variable.
const std::uint64_t kJobKey = []() noexcept {
    const char* address = std::getenv(kConnectVariable);
    return std::hash<std::string_view>()(address != nullptr ? address : "");
}();

std::string logDirectory(const Fields& config) {
    const char* temporary = std::getenv("TMPDIR");
    if (std::string chosen = textField(config, "logdir"); !chosen.empty()) {
        return chosen;
    }
    if (temporary != nullptr && ::access(temporary, W_OK) == 0) {
        return temporary;
    }
    return ::access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp"; // /tmp is often in memory
}

/// Completes "the rank ...".
const char* hazardText(trace::ForkHazard hazard) {
    switch (hazard) {
    case trace::ForkHazard::PinnedMemory:
        return "has registered memory for RDMA, and its host lacks copy-on-fork";
    case trace::ForkHazard::ExcludedMemory:
        return "has registered memory that a fork would lack (MADV_DONTFORK)";
    case trace::ForkHazard::Requested:
        return "has STOPLINE_SHADOW_CHECKPOINTS set";
    case trace::ForkHazard::None:
        break;
    }
    return "";
}

} // namespace

std::unique_ptr<RewindService> RewindService::create(Connection& window, Mapping& mapping,
                                                     const Fields& config, const sigset_t& signalMask) {
    auto control =
        unsignedField(config, "data", 0) != 0 ? std::make_unique<Control>("stopline-data") : nullptr;
    if (control && !control->valid() && errno == EFBIG) {
        window.send(Channel::Fault,
                    Fields{{"code", "data-log"},
                           {"text", "There is no data log, because `ulimit -f` forbids its buffer of " +
                                        std::to_string((sizeof(trace::DataControl) >> 20) + 1) + " MiB."},
                           {"remedy", "The job goes on. Raise the limit for checkpoints and --data."}});
    }
    if (!control || !control->valid()) {
        return nullptr;
    }
    const std::int32_t descriptor = control->descriptor();
    std::memcpy(reinterpret_cast<std::byte*>(&mapping.header()) + trace::kDataDescriptorOffset, &descriptor,
                sizeof descriptor);
    return std::unique_ptr<RewindService>(
        new RewindService(window, mapping, std::move(control), config, signalMask));
}

RewindService::RewindService(Connection& window, Mapping& mapping, std::unique_ptr<Control> control,
                             const Fields& config, const sigset_t& signalMask)
    : m_window(window), m_mapping(mapping), m_block(std::move(control)), m_control(**m_block),
      m_use(static_cast<DataUse>(unsignedField(config, "data", 0))), m_files(m_control),
      m_checkpoints(m_control), m_gdb(textField(config, "gdb"), signalMask),
      m_seeker(m_control.seeker, m_block->descriptor(), textField(config, "gdb")),
      m_verifier(m_control, m_block->descriptor()), m_digest(m_control, m_block->descriptor(), m_use),
      m_gdbProgram(textField(config, "gdb")), m_signalMask(signalMask),
      m_localRanks(replaysStoredLog() ? std::max<std::uint64_t>(unsignedField(config, "neighbours", 1), 1)
                                      : static_cast<std::uint64_t>(launcherPlace().localSize)),
      m_budget(unsignedField(config, "memory", 0), m_localRanks),
      m_space(logDirectory(config), unsignedField(config, "disk", 0), m_localRanks) {
    m_control.version = trace::kDataLogVersion;
    m_control.agent = ::getpid();
    m_control.interval = unsignedField(config, "record", 0) != 0 && m_use != DataUse::Recent
                             ? 0
                             : numberField(config, "interval", 0);
    m_control.jobKey = kJobKey;
    m_control.room.commitIsLimited = process::CommitRoom::read().isLimited ? 1 : 0;
    m_control.everyEvents = unsignedField(config, "every", 0);
    if (m_use == DataUse::Alone) {
        m_control.alone = 1;
        m_control.replay.end.calls = unsignedField(config, "calls", 0);
        m_control.replay.ignoresSends = unsignedField(config, "ignoresends", 0) != 0 ? 1 : 0;
        for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
            m_files.openStored(stream, textField(config, "stream" + std::to_string(stream)));
        }
    } else {
        m_files.create(m_space.directory());
    }
    if (m_use == DataUse::Restored) {
        m_control.alone = m_control.fromImages = 1;
    } else if (m_use == DataUse::Recent) {
        keepRecentOnly(numberField(config, "last", 0));
        m_flight.emplace(m_window, m_mapping, m_control, m_files, m_checkpoints,
                         trace::kHoldAtFailure |
                             (unsignedField(config, "nan", 0) != 0 ? trace::kHoldAtNan : 0));
    } else if (m_use == DataUse::Rewind) {
        m_flight.emplace(m_window, m_mapping, m_control, m_files, m_checkpoints, 0);
    }
    if (auto settings = wire::decode<history::RankSettings>(textField(config, "history"));
        settings && m_flight) {
        keepLongHistory(std::move(*settings));
        return;
    }
    setBudgets();
    enforceBudgets();
}

/// Without a budget of memory, the rank forks only for a cut.
void RewindService::keepLongHistory(history::RankSettings settings) {
    constexpr std::uint64_t kNever = UINT64_MAX / 2;
    m_guard.reset();
    m_keptLogBytes = m_files.fitInto(m_space.share());
    m_control.everyEvents = m_control.logStep = m_control.logCeiling = kNever;
    // The log is discarded before it would reach the disk.
    for (trace::StreamRing& ring : m_control.streams) {
        ring.route.refuseDirect();
    }
    m_longHistory.emplace(std::move(settings), m_window, m_mapping, m_control, m_files,
                          m_flight->libraries());
}

RewindService::~RewindService() {
    m_checkpoints.clear();
    m_checkpoints.awaitEnds();
}

std::optional<FaultText> RewindService::restore(const Fields& config, pid_t& rank) {
    const RestoredRank restored = restoreRank(config, m_control, m_block->descriptor(), m_files, m_mapping);
    rank = restored.pid;
    if (restored.finalStop) {
        sendData({DataHeader::Kind::FinalStop, 0}, wire::encode(*restored.finalStop));
    }
    return restored.fault;
}

void RewindService::notePreloaded(const std::vector<std::string>& paths) {
    for (const std::string& path : paths) {
        if (m_flight) {
            m_flight->libraries().hold(path);
        }
    }
}

/// The recorder holds the value logs of all ranks, so they share a budget. Restored ranks take their clock
/// readings from the data log.
void RewindService::keepRecentOnly(TimeNs wantedNs) {
    constexpr std::uint64_t kReadingBytesOfJob = std::uint64_t{32} << 20;
    constexpr std::uint64_t kFewestReadingBytes = std::uint64_t{32} << 10;
    constexpr std::uint64_t kMostReadingBytes = std::uint64_t{2} << 20;
    const auto ranks = static_cast<std::uint64_t>(std::max(launcherPlace().size, 1));
    m_limits.recentNs = wantedNs;
    m_history.emplace(wantedNs, m_localRanks);
    m_guard.emplace(m_control, m_localRanks);
    m_control.recent.isOn = 1;
    m_control.recent.readingBytes =
        std::clamp(kReadingBytesOfJob / ranks, kFewestReadingBytes, kMostReadingBytes);
    m_control.recent.contributionsDescriptor = m_contributions.emplace().descriptor();
}

std::uint64_t RewindService::usableMemory() const {
    if (m_use == DataUse::Restored) {
        return m_budget.share(); // the debugger has planned the memory, and the images must stay
    }
    if (!m_guard) {
        return m_budget.backgroundBytes();
    }
    process::HostMemory host = m_budget.host();
    host.available += m_budget.replayBytes() * m_localRanks;
    return std::min(m_budget.backgroundBytes(), MemoryGuard::allowance(host) / m_localRanks);
}

void RewindService::watchRecent() {
    m_control.recent.logIsUnused = m_checkpoints.all().empty() && !m_follower.runs() ? 1 : 0;
    m_guard->watch(m_budget.replays(), m_budget.replayBytes());
    if (m_control.limit.load() != trace::DataLimit::None || m_mapping.guard().header().worldRank.load() < 0) {
        return;
    }
    const std::optional<KeptHistory> kept =
        m_history->look({.checkpoints = m_checkpoints.all(),
                         .now = monotonicNs(),
                         .event = m_limits.currentEvent,
                         .logLength = m_files.end().totalBytes(),
                         .firstLogByte = m_limits.firstLogByte,
                         .logShare = m_keptLogBytes,
                         .logWraps = m_files.wraps(),
                         .rankBytes = m_budget.rankBytes(),
                         .needsShadow = m_control.forkHazard.load() != trace::ForkHazard::None,
                         .memoryShare = m_budget.share(),
                         .usableMemory = usableMemory(),
                         .freeMemory = m_budget.available() / m_localRanks,
                         .memoryMargin = MemoryGuard::margin(m_budget.host()) / m_localRanks});
    if (kept) {
        sendData({DataHeader::Kind::KeptHistory, 0}, wire::encode(*kept));
    }
}

void RewindService::setBudgets() {
    m_keptLogBytes =
        replaysStoredLog() || m_use == DataUse::Store ? UINT64_MAX : m_files.fitInto(m_space.share());
    if (m_use == DataUse::Rewind || m_use == DataUse::Recent) { // the others read their logs back at once
        m_files.offerLargeChunks(std::min(m_budget.backgroundBytes() / 32, m_keptLogBytes / 4));
    }
    m_control.logStep = m_keptLogBytes / 4;
    m_control.logCeiling = UINT64_MAX;
    m_limits.periodic = std::min<std::size_t>(m_limits.periodic, kCheckpointsPerHost / m_localRanks);
    m_limits.stops = std::clamp<std::size_t>(kCheckpointsPerHost / m_localRanks, 2, m_limits.stops);
}

std::uint64_t RewindService::checkpointBytes(bool (*counts)(const trace::CheckpointInfo&)) const {
    std::uint64_t bytes = 0;
    for (const trace::CheckpointInfo& one : m_checkpoints.all()) {
        bytes += counts == nullptr || counts(one) ? one.bytes : 0;
    }
    return bytes;
}

void RewindService::measure(bool routine) {
    const std::uint64_t calls = m_files.end().calls;
    const bool advances = std::exchange(m_measuredCalls, calls) != calls;
    std::vector<pid_t> checkpoints = m_checkpoints.pids();
    std::ranges::copy(m_verifier.checkpoints(), std::back_inserter(checkpoints));
    m_budget.measure(
        {m_mapping.guard().header().pid.load(),
         checkpoints,
         m_checkpoints.all(),
         {m_seeker.pid(), m_gdb.pid(), m_verifier.pid(), m_debugBuild ? m_debugBuild->seeker().pid() : 0},
         routine && advances});
}

/// The program's own files and memory come before the log.
void RewindService::shareDisk() {
    if (replaysStoredLog()) {
        return;
    }
    if (m_space.measurementIsDue()) {
        m_space.measure(m_files.diskBytes(), m_budget.roomBytes());
        if (m_space.shortage() != 0 && m_control.limit.load() == trace::DataLimit::None) {
            m_files.fail(m_space.shortage());
        }
        releaseHeldFiles();
    }
    if (m_use != DataUse::Store && !m_files.wraps()) { // a recorder empties the files as it fetches them
        m_keptLogBytes = m_space.share();
        m_control.logStep = m_keptLogBytes / 4;
    }
    if ((m_space.shortage() != 0 || m_control.limit.load() == trace::DataLimit::Disk) &&
        m_files.canDiscardMore()) {
        measure();
        endReplays("there is no room for its data log in " + m_space.directory());
        m_files.discardAll();
    }
}

void RewindService::releaseHeldFiles() {
    if (m_checkpoints.all().empty() || !m_heldFiles.jobNeedsRoom()) {
        return;
    }
    const pid_t live = m_mapping.guard().header().pid.load();
    if (m_checkpoints.removeIf([&](pid_t checkpoint) { return m_heldFiles.areHeldBy(checkpoint, live); })) {
        measure();
        endReplays("the job needs the disk space of a file that it has deleted");
    }
}

void RewindService::enforceBudgets() {
    if (m_longHistory) {
        return feedLongHistory();
    }
    shareDisk();
    if (m_use == DataUse::Store) {
        return;
    }
    limitLog();
    shareMemory();
    if ((m_guard && m_guard->takeAlarm()) || m_budget.measurementIsDue()) {
        measure(true);
        if (m_budget.exhausted()) {
            endReplays("the job was about to exceed " + m_budget.limitName());
        }
        shareMemory();
    }
    if (!keepsHistory(m_control.limit.load())) {
        m_checkpoints.clear();
        m_verifier.limitCheckpoints(0);
    }
    discardLog();
    if (m_use == DataUse::Recent) {
        watchRecent();
    }
}

/// The local log holds only what the history's writer has not read yet.
void RewindService::feedLongHistory() {
    if (m_space.measurementIsDue()) {
        m_space.measure(m_files.diskBytes(), UINT64_MAX);
    }
    m_longHistory->update(std::min(m_keptLogBytes, m_space.share()));
    if (m_control.limit.load() == trace::DataLimit::Disk && m_files.canDiscardMore()) {
        m_files.discardAll();
    }
}

/// The shadow that follows a rank comes first, then the history, then what only makes moves faster.
void RewindService::shareMemory() {
    const std::uint64_t rank = m_budget.rankBytes();
    std::uint64_t left = usableMemory();
    if (2 * rank > left) {
        m_follower.stop();
    }
    left -= m_follower.runs() ? rank : 0;
    if (m_shadow.occupiesMemory() &&
        checkpointBytes(trace::isHistory) + m_shadow.neededCopies() * rank > left) {
        m_shadow.stop();
    }
    left -= m_shadow.occupiesMemory() ? rank : 0;
    m_control.memoryBytes = m_limits.memoryBytes = left;
    m_control.processes = m_limits.processes = m_budget.backgroundProcesses();
    m_limits.replaysAlone = m_control.alone != 0;
    m_limits.sparesDestination = m_past || m_seeker.busy() || monotonicNs() < m_destinationUntil;
    m_limits.currentEvent = m_mapping.guard().header().eventCount.load();
    m_checkpoints.update(m_limits);
    left -= m_verifier.limitCheckpoints(left - std::min(left, checkpointBytes(trace::isHistory)));
    m_control.spareBytes = m_use != DataUse::Recent && m_budget.hasAmpleProcesses()
                               ? left - std::min(left, checkpointBytes())
                               : 0;
    constexpr std::uint64_t kCopiesForInterim = 6; // with fewer, it would displace the history
    m_control.copies.allowsInterim = m_use == DataUse::Rewind && m_budget.hasAmpleProcesses() &&
                                     m_limits.memoryBytes >= kCopiesForInterim * rank;
    m_control.copies.allowsCompanions = m_budget.allowsCompanions();
    if (m_seeker.busy() || m_past) {
        m_checkpoints.retainAll();
    }
}

/// The job comes before the view of its past.
void RewindService::endReplays(const std::string& reason) {
    if (m_past) {
        m_past->process().fail("lost its past process, because " + reason);
    }
    if (m_debugBuild) {
        m_debugBuild->fail("lost its debug build, because " + reason);
    }
    m_follower.stop();
    m_shadow.stop();
    m_verifier.cancel();
    m_verifier.limitCheckpoints(0);
    for (const pid_t replay : m_budget.replays()) {
        ::kill(replay, SIGKILL);
    }
}

void RewindService::limitLog() {
    if (m_use == DataUse::Recent && !m_checkpoints.all().empty()) {
        m_limits.firstLogByte =
            std::max(m_limits.firstLogByte, m_checkpoints.all().front().position.totalBytes());
    }
    const std::uint64_t length = m_files.end().totalBytes();
    if (length <= m_keptLogBytes || (!m_files.wraps() && m_files.diskBytes() <= m_space.share())) {
        return;
    }
    std::uint64_t first = length - m_keptLogBytes;
    // Under a debugger, the last call stays reachable even if it has received a few times the budget.
    constexpr std::uint64_t kMostExcess = 4;
    const auto last =
        nearestCheckpoint(m_checkpoints.all(), m_mapping.guard().header().eventCount.load() - 1);
    if (last && m_use != DataUse::Recent && !m_files.wraps() &&
        m_control.refusal.load() == trace::DataLimit::None) {
        const std::uint64_t needed = m_checkpoints.all()[*last].position.totalBytes();
        first = length - needed <= kMostExcess * m_keptLogBytes ? std::min(first, needed) : first;
    }
    m_limits.firstLogByte = std::max(m_limits.firstLogByte, first);
}

void RewindService::discardLog() {
    const bool ended = !keepsHistory(m_control.limit.load());
    // Below the budget nothing is discarded: a checkpoint that is being forked may still need it.
    if (replaysStoredLog() || (!ended && m_limits.firstLogByte == 0) || m_past ||
        (m_flight && m_flight->keeps())) {
        return;
    }
    trace::LogPosition first = m_files.end();
    const auto keepFrom = [&first](const trace::LogPosition& needed) {
        for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
            first.bytes[stream] = std::min(first.bytes[stream], needed.bytes[stream]);
        }
    };
    for (const trace::CheckpointSlot& slot : m_control.slots) {
        if (slot.state.load() != trace::CheckpointSlot::State::Free &&
            slot.info.position.totalBytes() >= m_limits.firstLogByte) {
            keepFrom(slot.info.position);
        }
    }
    // A shadow without a ceiling is stuck.
    if (m_use == DataUse::Recent && m_follower.runs() && m_control.logCeiling.load() != UINT64_MAX) {
        keepFrom(m_follower.neededFrom());
    }
    m_files.discardBefore(first);
}

void RewindService::follow() {
    if (!m_follower.isWanted() || m_longHistory) {
        m_follower.stop();
    } else if (!m_follower.runs()) {
        const bool fits = 2 * m_budget.rankBytes() <= usableMemory();
        m_control.refusal = fits ? trace::DataLimit::None : trace::DataLimit::Budget;
        if (auto process = fits ? prepareReplay() : nullptr) {
            m_checkpoints.startBefore(m_follower.adopt(std::move(process)),
                                      m_mapping.guard().header().eventCount.load());
        }
    }
    m_follower.update(m_keptLogBytes / 2);
}

/// The past process and the shadow that it replaces give their memory back.
std::string RewindService::shortageForPast(std::uint64_t event) {
    measure();
    std::uint64_t bytes =
        m_budget.bytesAt(event, m_checkpoints.all()) + (m_gdb.pid() > 0 ? 0 : RewindBudget::kGdbBytes);
    for (const pid_t replaced : {m_past ? m_past->process().pid() : 0,
                                 m_shadow.process() != nullptr ? m_shadow.process()->pid() : 0}) {
        bytes -= std::min(bytes, process::ProcessUse::of(replaced).privateBytes);
    }
    return makeRoom(bytes, std::exchange(m_movers, 1));
}

/// A verification gives way to the user's moves and searches.
std::string RewindService::makeRoom(std::uint64_t bytes, std::uint64_t ranks) {
    if (!m_budget.shortage(bytes, ranks).empty() && m_verifier.cancel()) {
        bytes -= std::min(bytes, m_budget.rankBytes());
    }
    return m_budget.shortage(bytes, ranks);
}

void RewindService::search(std::uint64_t number, std::string_view query, pid_t live) {
    m_checkpoints.retainAll();
    seek::Query asked = wire::decode<seek::Query>(query).value_or(seek::Query());
    if (const auto log = asked.as<seek::LogRequest>()) {
        sendData({DataHeader::Kind::Answer, number}, wire::encode(m_files.answer(*log)));
        return;
    }
    if (asked.is<verify::Request, verify::CancelRequest>()) {
        measure();
        shareMemory();
        m_verifier.ask({number, m_files.flush(), live}, asked, m_budget, m_control.spareBytes.load());
        return;
    }
    const auto background = asked.as<seek::BackgroundRequest>();
    if (!background) {
        m_shadow.stop();
    }
    measure();
    const bool hasSamples = asked.is<debug_build::Request, debug_build::CompareRequest>();
    std::uint64_t probes = 3;
    if (asked.is<seek::AddressRequest>() || (background && background->inner.name().empty())) {
        probes = 0;
    } else if (hasSamples || asked.is<seek::StepRequest, seek::CheckpointRequest>()) {
        probes = 2;
    }
    const std::uint64_t bytes = probes * m_budget.rankBytes();
    seek::Answer refusal;
    refusal.error = background ? m_budget.shortage(bytes, 1) : makeRoom(bytes, 1);
    refusal.error = refusal.error.empty() ? selectDebugBuild(asked) : refusal.error;
    if (!refusal.error.empty()) {
        sendData({DataHeader::Kind::Answer, number}, wire::encode(refusal));
        return;
    }
    m_control.searchBytes =
        m_budget.hasAmpleProcesses() ? (m_budget.roomBytes() - bytes) / 2 / m_localRanks : 0;
    const int samples = hasSamples ? m_debugBuild->samplesDescriptor() : 0;
    const pid_t past = m_past && m_pastBuild == asked.mark.build ? m_past->process().pid() : 0;
    if (asked.mark.build != 0) {
        m_debugBuild->ask({number, m_files.flush(), 0, past, samples}, asked);
    } else {
        m_seeker.ask({number, m_files.flush(), live, past, samples}, wire::encode(std::move(asked)));
    }
}

std::string RewindService::whyNoDebugBuild() const {
    if (m_use == DataUse::Restored) {
        return "lacks the start of its history, which a debug build needs (record with --data=all)";
    }
    if (!m_files.stillHas(trace::kCallStream, 0) || !m_files.stillHas(trace::kContentStream, 0)) {
        return "has discarded the start of its data log, which a debug build needs (raise --log-size)";
    }
    if (m_mapping.guard().header().mpiLinked.load() == 0) {
        return "runs an interpreter or loads MPI later, and a debug build needs a program that is linked "
               "with MPI";
    }
    return m_control.assignments.count.load() != 0
               ? "has been changed by your assignment, which a debug build cannot repeat"
               : "";
}

/// Starts the build of a query, if it is new.
std::string RewindService::selectDebugBuild(const seek::Query& query) {
    const int number = query.mark.build;
    if (number == 0 && !query.is<debug_build::Request, debug_build::CompareRequest>()) {
        return {};
    }
    if (std::string why = whyNoDebugBuild(); !why.empty()) {
        return why;
    }
    if (m_debugBuild && !m_debugBuild->hasFailed() && (number == 0 || m_debugBuild->number() == number)) {
        return {};
    }
    const auto request = query.as<debug_build::Request>();
    if (!request) {
        return "no longer has that debug build";
    }
    const std::vector<pid_t> pids = m_checkpoints.pids();
    if (m_checkpoints.all().empty()) {
        return "has no checkpoints (raise --checkpoint-memory)";
    }
    if (m_debugBuild) {
        m_debugBuild->fail("has got another debug build");
        updateDebugBuild();
    }
    const pid_t earliest = pids[pids.size() - m_checkpoints.all().size()];
    m_debugBuild = DebugBuild::create(number, request->path,
                                      {m_control, m_mapping.guard().header(), earliest, m_files.flush()},
                                      m_gdbProgram, m_signalMask);
    return m_debugBuild ? "" : "has no memory for a debug build";
}

/// Its checkpoints get what the job's own leave, and at least the quarter that is meant for replays.
void RewindService::updateDebugBuild() {
    if (const std::string why = whyNoDebugBuild(); !why.empty()) {
        m_debugBuild->fail(why);
    }
    RetentionLimits limits = m_limits;
    limits.firstLogByte = 0;
    limits.replaysAlone = false;
    limits.memoryBytes -= std::min(checkpointBytes(), limits.memoryBytes / 4 * 3);
    for (const std::string& answer : m_debugBuild->update(limits)) {
        m_window.send(Channel::Data, answer);
    }
}

CheckpointSet& RewindService::shownCheckpoints() {
    return m_pastBuild != 0 && m_debugBuild ? m_debugBuild->checkpoints() : m_checkpoints;
}

Fields RewindService::progress() const {
    const auto& inCall = replaysStoredLog() ? m_control.replay.inCall : m_control.inCall;
    return {{"calls", std::to_string(m_files.end().calls)}, {"incall", std::to_string(inCall.load())}};
}

void RewindService::report() {
    if (const std::string_view checkpoints = entryBytes(m_checkpoints.all());
        checkpoints != m_lastCheckpoints) {
        m_lastCheckpoints = checkpoints;
        sendData({DataHeader::Kind::Checkpoints, 0}, checkpoints);
    }
    const auto text = [](const auto& word) { return std::to_string(static_cast<int>(word.load())); };
    Fields fields{{"limit", text(m_control.limit)},
                  {"refusal", text(m_control.refusal)},
                  {"error", text(m_control.diskError)},
                  {"logdir", m_space.directory()},
                  {"logbytes", std::to_string(m_files.diskBytes())},
                  {"memory", std::to_string(m_budget.share())},
                  {"replays", std::to_string(m_budget.replayBytes())},
                  {"hazard", hazardText(m_control.forkHazard.load())},
                  {"shadowfailure", m_follower.failure()},
                  {"disk", std::to_string(m_space.share())},
                  {"ended", text(m_control.replay.ended)},
                  {"why", reasonOf(m_control.replay)}};
    if (m_control.replay.differs.load() != 0) {
        const trace::Difference& difference = m_control.replay.difference;
        fields["since"] = std::to_string(difference.event);
        fields["differs"].assign(difference.cause, ::strnlen(difference.cause, sizeof difference.cause));
    }
    if (fields != m_lastReport) {
        m_window.send(Channel::Rewind, fields);
        m_lastReport = std::move(fields);
    }
}

/// The ranks of a host take their checkpoints together, so each assumes that the others ask too.
void RewindService::answerRoomQuestion() {
    trace::RoomControl& room = m_control.room;
    const std::uint32_t question = room.asked.load();
    if (question == room.answered.load()) {
        return;
    }
    const std::uint64_t charge =
        process::CommitRoom::chargeOf(m_mapping.guard().header().pid.load()) + room.reservedBytes;
    // The rank holds the copies too, until it has forked.
    bool fits = process::CommitRoom::read().allows((room.forks * charge + room.reservedBytes) * m_localRanks);
    if (fits && room.copiedBytes != 0) {
        measure();
        fits = m_budget.allowsCopying(room.copiedBytes);
    }
    room.refusal = fits ? trace::DataLimit::None : trace::DataLimit::Fork;
    process::storeAndWake(room.answered, question);
}

void RewindService::update() {
    answerRoomQuestion();
    if (m_flight) {
        m_flight->update();
    }
    // Read first, so that the debugger hears of a checkpoint before the answer that names it.
    std::vector<std::string> answers = m_seeker.receive();
    if (!answers.empty()) {
        m_destinationUntil = monotonicNs() + kDestinationNs;
    }
    m_digest.update(m_window, m_mapping.guard().header().pid.load());
    m_files.spill();
    enforceBudgets();
    std::ranges::move(m_verifier.receive(), std::back_inserter(answers));
    follow();
    m_liveProcessorTime = std::max(m_liveProcessorTime, processorTime(m_mapping.guard().header().pid.load()));
    for (ReplayProcess* replay :
         {m_past && m_pastBuild == 0 ? &m_past->process() : nullptr, m_shadow.process()}) {
        if (replay != nullptr) {
            replay->checkForEndlessLoop(m_liveProcessorTime);
        }
    }
    if (m_debugBuild) {
        updateDebugBuild();
    }
    advanceShadow();
    releaseRegenerated();
    m_regenerators.remove_if([this](Regenerator& one) { return !one.forward(m_window); });
    report();
    for (const std::string& answer : answers) {
        m_window.send(Channel::Data, answer);
    }
    if (m_past) {
        m_past->update(m_output);
    } else {
        std::ignore = m_gdb.receive();
    }
}

void RewindService::reaped(pid_t pid, int status) {
    m_checkpoints.reaped(pid);
    m_seeker.reaped(pid);
    m_verifier.reaped(pid);
    m_digest.reaped(pid);
    m_follower.reaped(pid, status);
    if (m_debugBuild) {
        m_debugBuild->reaped(pid, status);
    }
    if (m_flight) {
        m_flight->reaped(pid, status);
    }
    if (m_longHistory) {
        m_longHistory->reaped(pid, status);
    }
    if (m_gdb.reaped(pid) && m_past) {
        m_past->onGdbEnded(status);
    }
    if (m_past) {
        m_past->process().reaped(pid, status);
    }
    if (ReplayProcess* shadow = m_shadow.process()) {
        shadow->reaped(pid, status);
    }
    for (const Regenerator& one : m_regenerators) {
        one.process().reaped(pid, status);
    }
}

void RewindService::handle(const Frame& frame, pid_t live) {
    if (frame.channel() == Channel::Rewind) {
        obey(Command::decode(frame.body), live);
    } else if (frame.channel() == Channel::Past) {
        handlePast(frame.body, live);
    } else if (frame.channel() == Channel::Data) {
        handleData(frame.body, live);
    } else if (frame.channel() == Channel::Pull) {
        update();
        if (m_use == DataUse::Store) {
            sendLog();
        }
    }
}

void RewindService::obey(const Command& command, pid_t live) {
    if (const auto stop = command.as<commands::MarkStop>(); stop && live > 0) {
        m_verifier.cancel();
        m_shadow.stop();
        const bool inCall = unsignedField(progress(), "incall", 0) != 0;
        m_checkpoints.markStop(stop->number, live, inCall ? m_files.end().calls + 1 : 0);
    } else if (command.is<commands::WarmUpGdb>()) {
        if (m_budget.hasAmpleProcesses() &&
            m_budget.shortage(2 * RewindBudget::kGdbBytes, m_localRanks).empty()) {
            startGdb(live);
        }
    } else if (const auto movers = command.as<commands::AnnounceMovers>()) {
        m_movers = movers->count;
    } else if (const auto shadow = command.as<commands::PlanShadow>();
               shadow && (!shadow->onlyForLongGaps || mayHaveLongGaps())) {
        m_shadow.plan(shadow->event);
        advanceShadow();
    } else if (command.is<commands::ListMessages>()) {
        listMessages();
    } else if (command.is<commands::CancelRegenerations>()) {
        m_regenerators.clear();
    } else if (const auto hold = command.as<commands::HoldAtCall>()) {
        m_control.holdAtCall = hold->call;
    } else if (const auto sends = command.as<commands::Regenerate>()) {
        if (auto process = prepareReplay()) {
            process->replay().lastEvent = sends->to;
            m_checkpoints.startBefore(m_regenerators.emplace_back(std::move(process)).process(), sends->from);
        } else {
            sendData({DataHeader::Kind::RegenerationEnd, 0}, "has no memory for a replay");
        }
    } else if (const auto order = command.as<history::Order>(); order && m_longHistory) {
        m_longHistory->obey(*order);
    } else if (m_flight) {
        if (command.is<flight::KeepRequest>() && m_longHistory) {
            m_longHistory->endPause();
        }
        update(); // adopts the newest checkpoint
        if (command.is<flight::KeepRequest>() && m_contributions) {
            sendData({DataHeader::Kind::Contributions, 0},
                     entryBytes<trace::Contribution>(m_contributions->copy()));
        }
        m_flight->obey(command);
        if (command.is<flight::KeepRequest>() && m_longHistory) {
            m_longHistory->storeLog();
        }
    }
}

std::unique_ptr<ReplayProcess> RewindService::prepareReplay() {
    m_shadow.stop();
    auto process = std::make_unique<ReplayProcess>(m_mapping.guard().header(), m_files.flush());
    if (!process->valid()) {
        return nullptr;
    }
    enforceBudgets();
    report();
    process->replay().ignoresSends = m_control.replay.ignoresSends;
    process->replay().awaitsContents = m_use == DataUse::Domino ? 1 : 0;
    return process;
}

/// A replay does not repeat the time that the rank has slept or waited for a core.
bool RewindService::mayHaveLongGaps() const {
    return m_control.everyEvents == 0 && m_liveProcessorTime > ShadowPlan::kLongGapNs;
}

std::uint64_t RewindService::freeCopies() const {
    const std::uint64_t rank = std::max<std::uint64_t>(m_budget.rankBytes(), 1);
    const std::uint64_t used = checkpointBytes(isLasting) + (m_follower.runs() ? rank : 0);
    return m_budget.hasAmpleProcesses() && m_budget.shortage(3 * rank, m_localRanks).empty()
               ? (std::max(m_budget.backgroundBytes(), used) - used) / rank
               : 0;
}

void RewindService::advanceShadow() {
    if (!m_shadow.awaitsTask()) {
        return;
    }
    measure();
    enforceBudgets();
    ShadowPlan::History history{m_checkpoints.all(), m_mapping.guard().header().eventCount.load(),
                                mayHaveLongGaps() ? m_control.lastCallTime.load() : 0};
    history.freeCopies = freeCopies();
    history.freeSlots = m_limits.periodic - std::min(m_limits.periodic, m_checkpoints.all().size());
    m_shadow.startNext(history, m_mapping.guard().header(), m_files.flush());
}

/// A process that runs the rank's program. Checkpoints outlive the rank.
pid_t RewindService::anyCheckpoint() const {
    const std::vector<pid_t> checkpoints = m_checkpoints.pids();
    return checkpoints.empty() ? 0 : checkpoints.back();
}

pid_t RewindService::sampleOfRank(pid_t live) {
    const std::vector<pid_t> checkpoints = shownCheckpoints().pids();
    return checkpoints.empty() ? live : checkpoints.back();
}

/// A past process that has waited without a gdb then gets its first prompt.
bool RewindService::startGdb(pid_t live) {
    if (m_gdb.pid() <= 0 && m_gdb.warmUp(sampleOfRank(live))) {
        m_gdb.reset();
    }
    return m_gdb.pid() > 0;
}

void RewindService::startPast(std::uint32_t number, const Fields& config, pid_t live) {
    seek::Query wanted;
    wanted.mark.build = m_pastBuild = static_cast<int>(numberField(config, "build", 0));
    std::string obstacle = selectDebugBuild(wanted);
    obstacle = obstacle.empty() ? shortageForPast(unsignedField(config, "event", 0)) : obstacle;
    std::unique_ptr<ReplayProcess> process;
    if (obstacle.empty()) {
        process = m_pastBuild != 0 ? m_debugBuild->prepareReplay(m_files.flush()) : prepareReplay();
    }
    m_past.reset();
    m_destinationUntil = 0;
    m_gdb.stopIfOutdated(sampleOfRank(live));
    if (!process || (unsignedField(config, "defer", 0) == 0 && !m_gdb.warmUp(sampleOfRank(live)))) {
        const Fields failure{{"alive", "1"},
                             {"ended", std::to_string(static_cast<int>(trace::PastEnd::Failed))},
                             {"why", !obstacle.empty()
                                         ? obstacle
                                         : "cannot start a past process and its gdb (check ulimit -u)"}};
        m_window.send(Channel::Past, encodeFrame(Channel::State, {0, 0, number}, encodeFields(failure)));
        return;
    }
    m_gdb.reset();
    if (m_use == DataUse::Rewind && m_pastBuild == 0 && mayHaveLongGaps() && freeCopies() > 0) {
        process->replay().laysCheckpoints =
            trace::ShadowKind::Approaches; // the next move may not wait for a shadow
    }
    const PastWay way = shownCheckpoints().restore(*process, unsignedField(config, "event", 0),
                                                   unsignedField(config, "stop", 0));
    m_past = std::make_unique<PastSession>(m_window, number, m_gdb, std::move(process), way);
    if (m_pastBuild != 0) {
        m_past->followChecks();
    }
}

void RewindService::handlePast(std::string_view bytes, pid_t live) {
    FrameReader reader;
    reader.append(bytes);
    Frame frame;
    if (!reader.next(frame)) {
        return;
    }
    const std::uint32_t number = frame.header.incarnation;
    const Command command = Command::decode(frame.channel() == Channel::Mi ? std::string_view() : frame.body);
    if (frame.channel() == Channel::Config) {
        startPast(number, decodeFields(frame.body), live);
    } else if (!m_past || m_past->number() != number) {
        return;
    } else if (command.is<commands::Kill>()) {
        m_past.reset();
        m_pastBuild = 0;
        m_gdb.reset();
    } else if (command.is<commands::StartGdb>()) {
        if (!startGdb(live)) {
            m_past->process().fail("cannot start the gdb of its past process (check ulimit -u)");
        }
    } else if (command.is<commands::AwaitWorkers>()) {
        m_past->awaitWorkers();
    } else if (const auto stop = command.as<commands::MarkStop>()) {
        m_shadow.stop();
        trace::ReplayControl& replay = m_past->process().replay();
        replay.shownThread = stop->worker;
        shownCheckpoints().markStop(stop->number, m_past->process().pid(),
                                    replay.inCall.load() != 0 ? replay.calls.load() + 1 : 0,
                                    replay.shownThread != 0);
        process::storeAndWake(replay.interactive, 1);
    } else {
        m_past->handle(frame);
    }
}

void RewindService::handleData(std::string_view body, pid_t live) {
    DataHeader header{};
    if (!takeDataHeader(body, header)) {
        return;
    }
    if (header.kind == DataHeader::Kind::Query) {
        search(header.value, body, live);
    } else if (header.kind == DataHeader::Kind::CancelQueries) {
        m_control.cancelledQuery = header.value;
    }
    if (m_use != DataUse::Domino) {
        return;
    }
    if (header.kind == DataHeader::Kind::Contents) {
        m_regenerated.add(header.value, body);
        releaseRegenerated();
    } else if (header.kind == DataHeader::Kind::Drop) {
        for (const ContentRange& range : decodeEntries<ContentRange>(body)) {
            m_regenerated.drop(range);
        }
    }
}

void RewindService::releaseRegenerated() {
    if (m_past) {
        m_regenerated.releaseIfAwaited(m_past->process().replay());
    }
    for (const Regenerator& one : m_regenerators) {
        m_regenerated.releaseIfAwaited(one.process().replay());
    }
}

void RewindService::listMessages() {
    const std::vector<LoggedMessage> messages = m_files.takeMessages();
    update();
    m_limits.pinnedEvent = m_mapping.guard().header().eventCount.load() + 1;
    std::string_view rest = entryBytes<LoggedMessage>(messages);
    static_assert(kLogPieceBytes % sizeof(LoggedMessage) == 0);
    for (; rest.size() > kLogPieceBytes; rest.remove_prefix(kLogPieceBytes)) {
        sendData({DataHeader::Kind::Messages, 0}, rest.substr(0, kLogPieceBytes));
    }
    sendData({DataHeader::Kind::Messages, 1}, rest);
}

/// The rank does not depend on the agent, so waiting for the recorder here never blocks it.
void RewindService::sendLog() {
    constexpr int kPatienceMs = 10'000;
    keepFreedBuffers();
    const trace::LogPosition end = m_files.flush();
    for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
        for (std::uint64_t& at = m_sent.bytes[stream]; at < end.bytes[stream] && m_window.open();) {
            const std::uint64_t size = std::min(end.bytes[stream] - at, kLogPieceBytes);
            sendData({static_cast<DataHeader::Kind>(stream), at}, m_files.read(stream, {at, size}));
            m_window.flushFor(kPatienceMs);
            at += size;
        }
    }
    sendData({DataHeader::Kind::End, static_cast<std::uint64_t>(m_control.limit.load())},
             entryBytes<trace::LogPosition>({&end, 1}));
    m_files.discardBefore(m_sent);
}

} // namespace stopline::agent

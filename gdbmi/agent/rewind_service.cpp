#include "gdbmi/agent/rewind_service.h"

#include "gdbmi/host/agent_hold.h"

#include <algorithm>
#include <cstdlib>
#include <linux/magic.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/vfs.h>

namespace stopline::agent {

namespace {

constexpr std::uint64_t kDefaultDiskBytes = std::uint64_t{8} << 30;
constexpr std::uint64_t kCheckpointsPerHost = 512;
constexpr std::uint64_t kLogPieceBytes = std::uint64_t{1} << 20;

/// The debugger listens at another address for each job. main() removes the variable.
const std::uint64_t kJobKey = []() noexcept {
    const char* address = std::getenv(kConnectVariable);
    return std::hash<std::string_view>()(address != nullptr ? address : "");
}();

/// If the launcher does not tell, all ranks are assumed to share the host.
std::uint64_t ranksOnThisHost() {
    for (const char* name : {"OMPI_COMM_WORLD_LOCAL_SIZE", "MPI_LOCALNRANKS", "SLURM_STEP_TASKS_PER_NODE"}) {
        if (const char* text = std::getenv(name)) {
            return std::max(std::strtoul(text, nullptr, 10), 1UL);
        }
    }
    return static_cast<std::uint64_t>(std::max(launcherPlace().size, 1));
}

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

/// A shadow's checkpoints inherit its priority, so it gets the lowest one that this user can undo.
void lowerPriority(pid_t pid) {
    constexpr rlim_t kNormalNice = 20;
    rlimit limit{};
    ::getrlimit(RLIMIT_NICE, &limit);
    const sched_param none{};
    ::sched_setscheduler(pid, ::geteuid() == 0 || limit.rlim_cur >= kNormalNice ? SCHED_IDLE : SCHED_BATCH,
                         &none);
}

} // namespace

std::unique_ptr<RewindService> RewindService::create(Connection& window, Mapping& mapping,
                                                     const Fields& config, const sigset_t& signalMask) {
    auto control =
        unsignedField(config, "data", 0) != 0 ? std::make_unique<Control>("stopline-data") : nullptr;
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
      m_use(static_cast<DataUse>(unsignedField(config, "data", 0))), m_directory(logDirectory(config)),
      m_files(m_control), m_checkpoints(m_control), m_gdb(textField(config, "gdb"), signalMask),
      m_seeker(m_control, m_block->descriptor(), textField(config, "gdb")) {
    m_control.version = trace::kDataLogVersion;
    m_control.agent = ::getpid();
    m_control.interval = unsignedField(config, "record", 0) != 0 ? 0 : numberField(config, "interval", 0);
    m_control.jobKey = kJobKey;
    m_control.everyEvents = unsignedField(config, "every", 0);
    if (m_use == DataUse::Alone) {
        m_control.alone = 1;
        m_control.replay.end.calls = unsignedField(config, "calls", 0);
        m_control.replay.ignoresSends = unsignedField(config, "ignoresends", 0) != 0 ? 1 : 0;
        for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
            m_files.openStored(stream, textField(config, "stream" + std::to_string(stream)));
        }
    } else {
        m_files.create(m_directory);
    }
    setBudgets(config);
    enforceBudgets();
}

RewindService::~RewindService() {
    m_checkpoints.clear();
    m_checkpoints.awaitEnds();
}

void RewindService::setBudgets(const Fields& config) {
    const auto chosen = [&config](const char* name, std::uint64_t otherwise) {
        const std::uint64_t value = unsignedField(config, name, 0);
        return value != 0 ? value : otherwise;
    };
    const std::uint64_t memory = HostMemory::read().total;
    std::uint64_t disk = kDefaultDiskBytes;
    if (struct statfs space{}; ::statfs(m_directory.c_str(), &space) == 0) {
        disk = std::min<std::uint64_t>(disk, space.f_bavail * static_cast<std::uint64_t>(space.f_bsize) / 2);
        disk = space.f_type == TMPFS_MAGIC ? std::min(disk, memory / 8) : disk;
    }
    m_localRanks = m_use == DataUse::Alone ? 1 : ranksOnThisHost();
    m_memoryBudget = chosen("memory", memory / 4) / m_localRanks;
    m_diskBudget = chosen("disk", disk) / m_localRanks;
    m_limits.periodic = std::min<std::size_t>(m_limits.periodic, kCheckpointsPerHost / m_localRanks);
    m_limits.stops = std::clamp<std::size_t>(kCheckpointsPerHost / m_localRanks, 2, m_limits.stops);
}

void RewindService::enforceBudgets() {
    constexpr std::int64_t kMemoryCheckNs = 500'000'000;
    if (m_use == DataUse::Store) {
        return;
    }
    if (monotonicNs() > m_lastMemoryCheck + kMemoryCheckNs) {
        // Checkpoints give way as the job grows.
        m_lastMemoryCheck = monotonicNs();
        m_limits.memoryBytes = std::min(m_memoryBudget, HostMemory::read().available / 2 / m_localRanks);
        m_control.memoryBytes = m_limits.memoryBytes;
    }
    trace::LogPosition first = m_files.end();
    if (m_use != DataUse::Alone && m_files.diskBytes() > m_diskBudget) {
        const std::uint64_t length = first.bytes[trace::kCallStream] + first.bytes[trace::kContentStream];
        m_limits.firstLogByte = length - std::min(length, m_diskBudget);
    }
    m_checkpoints.update(m_limits);
    const bool ended = m_control.limit.load() != trace::DataLimit::None;
    if (ended) {
        m_checkpoints.clear();
    }
    // Below the budget nothing is discarded: a checkpoint that is being forked may still need it.
    if (m_use == DataUse::Alone || (!ended && m_limits.firstLogByte == 0) || m_past) {
        return;
    }
    for (const trace::CheckpointSlot& slot : m_control.slots) {
        const auto state = slot.state.load();
        const trace::LogPosition& needed = slot.info.position;
        if (state != trace::CheckpointSlot::State::Free &&
            needed.bytes[0] + needed.bytes[1] >= m_limits.firstLogByte) {
            for (std::size_t stream = 0; stream < trace::kDataStreams; ++stream) {
                first.bytes[stream] = std::min(first.bytes[stream], needed.bytes[stream]);
            }
        }
    }
    m_files.discardBefore(first);
}

Fields RewindService::progress() const {
    const auto& inCall = m_use == DataUse::Alone ? m_control.replay.inCall : m_control.inCall;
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
                  {"logdir", m_directory},
                  {"logbytes", std::to_string(m_files.diskBytes())},
                  {"memory", std::to_string(m_memoryBudget)},
                  {"disk", std::to_string(m_diskBudget)},
                  {"ended", text(m_control.replay.ended)},
                  {"why", reasonOf(m_control.replay)}};
    if (fields != m_lastReport) {
        m_window.send(Channel::Rewind, fields);
        m_lastReport = std::move(fields);
    }
}

void RewindService::update() {
    // Read first, so that the debugger hears of a checkpoint before the answer that names it.
    const std::vector<std::string> answers = m_seeker.receive();
    m_files.spill();
    enforceBudgets();
    if (m_shadow && m_shadow->ended() != trace::PastEnd::None) {
        m_shadow.reset();
    }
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
    if (m_gdb.reaped(pid) && m_past) {
        m_past->process().fail("lost the gdb of its past process");
    }
    if (m_past) {
        m_past->process().reaped(pid, status);
    }
    if (m_shadow) {
        m_shadow->reaped(pid, status);
    }
    for (const Regenerator& one : m_regenerators) {
        one.process().reaped(pid, status);
    }
}

void RewindService::handle(const Frame& frame, pid_t live) {
    if (frame.channel() == Channel::Rewind) {
        obey(decodeFields(frame.body), live);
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

void RewindService::obey(const Fields& command, pid_t live) {
    const std::string what = textField(command, "do");
    if (what == "stop" && live > 0) {
        m_shadow.reset();
        const bool inCall = unsignedField(progress(), "incall", 0) != 0;
        m_checkpoints.markStop(unsignedField(command, "number", 0), live,
                               inCall ? m_files.end().calls + 1 : 0);
    } else if (what == "warm") {
        m_gdb.warmUp(live);
    } else if (what == "shadow") {
        startShadow(unsignedField(command, "event", 0));
    } else if (what == "messages") {
        listMessages();
    } else if (what == "cancel") {
        m_regenerators.clear();
    } else if (what == "hold") {
        m_control.holdAtCall = unsignedField(command, "call", 0);
    } else if (what == "regenerate") {
        if (auto process = prepareReplay()) {
            process->replay().lastEvent = unsignedField(command, "to", 0);
            m_checkpoints.startBefore(m_regenerators.emplace_back(std::move(process)).process(),
                                      unsignedField(command, "from", 0));
        } else {
            sendData({DataHeader::Kind::RegenerationEnd, 0}, "has no memory for a replay");
        }
    }
}

std::unique_ptr<ReplayProcess> RewindService::prepareReplay() {
    m_shadow.reset();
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

void RewindService::startShadow(std::uint64_t event) {
    constexpr std::uint64_t kNearEvents = 4; // a checkpoint this close does not help with the next steps back
    m_shadow = event > kNearEvents ? prepareReplay() : nullptr;
    if (m_shadow) {
        m_shadow->replay().lastEvent = event;
        m_shadow->replay().laysCheckpoints = 1;
        m_checkpoints.startBefore(*m_shadow, event - kNearEvents);
        if (m_shadow->pid() > 0) {
            lowerPriority(m_shadow->pid());
        }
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
    const Fields fields = frame.channel() == Channel::Mi ? Fields() : decodeFields(frame.body);
    if (frame.channel() == Channel::Config) {
        m_past.reset();
        auto process = prepareReplay();
        if (!process || !m_gdb.warmUp(live)) {
            const Fields failure{{"alive", "1"},
                                 {"ended", std::to_string(static_cast<int>(trace::PastEnd::Failed))},
                                 {"why", "cannot start a past process and its gdb"}};
            m_window.send(Channel::Past, encodeFrame(Channel::State, {0, 0, number}, encodeFields(failure)));
            return;
        }
        m_gdb.reset();
        const PastWay way = m_checkpoints.restore(*process, unsignedField(fields, "event", 0),
                                                  unsignedField(fields, "stop", 0));
        m_past = std::make_unique<PastSession>(m_window, number, m_gdb, std::move(process), way);
    } else if (!m_past || m_past->number() != number) {
        return;
    } else if (textField(fields, "do") == "kill") {
        m_past.reset();
        m_gdb.reset();
    } else if (frame.channel() == Channel::Rewind) {
        m_shadow.reset();
        trace::ReplayControl& replay = m_past->process().replay();
        m_checkpoints.markStop(unsignedField(fields, "number", 0), m_past->process().pid(),
                               replay.inCall.load() != 0 ? replay.calls.load() + 1 : 0);
        storeAndWake(replay.interactive, 1);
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
        m_shadow.reset();
        m_seeker.ask({header.value, m_files.flush(), live, m_past ? m_past->process().pid() : 0}, body);
    } else if (header.kind == DataHeader::Kind::CancelQueries) {
        m_control.cancelledQuery = header.value;
    }
    if (m_use != DataUse::Domino) {
        return;
    }
    if (header.kind == DataHeader::Kind::Contents) {
        m_files.write(trace::kContentStream, header.value, body);
        storeAndWake(m_control.restored, m_control.restored.load() + 1);
    } else if (header.kind == DataHeader::Kind::Drop) {
        for (const ContentRange& range : decodeEntries<ContentRange>(body)) {
            m_files.discard(trace::kContentStream, range);
        }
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

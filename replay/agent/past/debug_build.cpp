#include "replay/agent/past/debug_build.h"

#include "replay/agent/live/gdb_watch.h"
#include "replay/agent/logs/thread_rings.h"
#include "replay/agent/past/build_launch.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/search_requests.h"
#include "replay/protocol/wire.h"
#include "tracelib/files/store.h"

#include <algorithm>
#include <filesystem>
#include <utility>

namespace stopline::agent {

std::unique_ptr<DebugBuild> DebugBuild::create(int number, const std::string& path, const Original& original,
                                               const std::string& gdb, const sigset_t& signalMask) {
    auto control = std::make_unique<Control>("stopline-data");
    if (!control->valid()) {
        return nullptr;
    }
    std::unique_ptr<DebugBuild> build(new DebugBuild(number, std::move(control), original, gdb));
    build->start(path, original, signalMask);
    return build;
}

DebugBuild::DebugBuild(int number, std::unique_ptr<Control> control, const Original& original,
                       const std::string& gdb)
    : m_number(number), m_original(original.control), m_block(std::move(control)), m_control(**m_block),
      m_seeker(m_control.seeker, m_block->descriptor(), gdb) {
    m_control.version = m_original.version;
    m_control.agent = m_original.agent;
    m_control.alone = 1;
    m_control.interval = m_original.interval;
    m_control.everyEvents = m_original.everyEvents;
    m_control.logStep = UINT64_MAX / 4;
    m_control.memoryBytes = m_control.processes = UINT64_MAX; // update() ends the checkpoints that do not fit
    m_control.replay.end = original.end;
    for (std::size_t i = 0; i < trace::kDataStreams; ++i) {
        m_control.streams[i].descriptor = m_original.streams[i].descriptor;
        m_control.streams[i].ringBytes = m_original.streams[i].ringBytes;
    }
}

DebugBuild::~DebugBuild() {
    m_checkpoints.update({});
    fail("has ended its debug build");
    m_checkpoints.awaitEnds();
    if (std::error_code ignored; !m_layer.empty()) {
        std::filesystem::remove_all(m_layer, ignored);
    }
}

void DebugBuild::start(const std::string& path, const Original& original, const sigset_t& signalMask) {
    constexpr std::int64_t kPatienceNs = 120'000'000'000;
    m_name = std::filesystem::path(path).filename();
    BuildLaunch launch(path, original.process);
    if (const std::string why = launch.whyNot(); !why.empty()) {
        return refuseFile(why);
    }
    const int rank = original.header.worldRank.load();
    if (!m_samples.valid() || m_mapping.create({}, rank, trace::kLeastBlockBytes) ||
        m_mapping.addLogs({}, {}, rank)) {
        return refuseFile("there is no memory for it, or `ulimit -f` is too low");
    }
    m_mapping.header().threshold = kNoThreshold.value();
    m_mapping.header().alsoNoted = original.header.alsoNoted.load() & ~std::uint32_t{trace::kNoteChecks};
    const std::int32_t descriptor = m_block->descriptor();
    std::memcpy(reinterpret_cast<std::byte*>(&m_mapping.header()) + trace::kDataDescriptorOffset, &descriptor,
                sizeof descriptor);
    launch.set(trace::kMapVariable, m_mapping.environmentPath());
    protectFiles(launch);
    m_errors = FileDescriptor(::memfd_create("stopline-start", MFD_CLOEXEC));
    m_deadline = monotonicNs() + kPatienceNs;
    m_first = launch.start(m_errors.get(), signalMask);
    if (m_first < 0) {
        refuseFile("no further process may be started (ulimit -u)");
    }
}

/// The constructors of libraries run before the first checkpoint, and so without its confinement. They get a
/// layer of the file store that is never published.
void DebugBuild::protectFiles(BuildLaunch& launch) {
    const char* text = std::getenv(files::kFilesVariable);
    if (auto settings = files::Settings::decode(text != nullptr ? text : "")) {
        settings->run =
            static_cast<std::uint64_t>(monotonicNs()) << 20 | static_cast<std::uint64_t>(::getpid());
        m_layer = files::Store(*settings).at(files::Layer::ofRun(settings->run).name()).c_str();
        files::sys::makeDirectory(m_layer.c_str());
        launch.set(files::kFilesVariable, settings->encode().c_str());
    }
}

/// For as long as there is no checkpoint.
void DebugBuild::checkStart() {
    const bool comes = m_first > 0 || m_control.slots[0].state.load() != trace::CheckpointSlot::State::Free;
    if (comes && monotonicNs() < m_deadline) {
        return;
    }
    char output[300] = {};
    std::ignore = ::pread(m_errors.get(), output, sizeof output - 1, 0);
    const std::string line(output, std::strcspn(output, "\n"));
    if (m_control.replay.ended.load() != trace::PastEnd::None) {
        fail(reasonOf(m_control.replay));
    } else if (comes) {
        refuseFile("it has not started within two minutes");
    } else if (m_firstStatus != 0) {
        refuseFile("it ends at its start with " + statusText(m_firstStatus) +
                   (line.empty() ? "" : " (" + line + ")"));
    } else {
        refuseFile(m_control.claimed.load() == 0
                       ? "it is not linked with MPI"
                       : "there is no room for its checkpoints (raise --checkpoint-memory)");
    }
}

void DebugBuild::ask(const seek::QueryContext& context, const seek::Query& query) {
    restoreThreadRings(copyThreadRings(m_original), m_control);
    m_waiting.emplace_back(context, query);
}

std::unique_ptr<ReplayProcess> DebugBuild::prepareReplay(const trace::LogPosition& end) {
    restoreThreadRings(copyThreadRings(m_original), m_control);
    auto process = std::make_unique<ReplayProcess>(m_mapping.header(), end);
    return process->valid() ? std::move(process) : nullptr;
}

std::vector<std::string> DebugBuild::update(RetentionLimits limits) {
    m_control.cancelledQuery = m_original.cancelledQuery.load();
    m_control.searchBytes = m_original.searchBytes.load();
    m_control.spareBytes = m_original.spareBytes.load();
    limits.sparesDestination = true;
    std::vector<std::string> answers = m_seeker.receive();
    m_checkpoints.update(limits);
    if (hasFailed()) {
        m_checkpoints.clear();
    } else if (m_checkpoints.all().empty()) {
        checkStart();
    }
    if (m_checkpoints.all().empty() && !hasFailed()) {
        return answers;
    }
    for (const auto& [context, query] : std::exchange(m_waiting, {})) {
        const auto checkpoint = query.as<seek::CheckpointRequest>();
        const bool isDone = checkpoint && std::ranges::count(m_checkpoints.all(), checkpoint->stop,
                                                             &trace::CheckpointInfo::stop) != 0;
        if (hasFailed() || isDone) {
            seek::Answer answer;
            answer.error = m_failure;
            answers.push_back(encodeData({DataHeader::Kind::Answer, context.number}, wire::encode(answer)));
        } else {
            m_seeker.ask(context, wire::encode(query));
        }
    }
    return answers;
}

void DebugBuild::fail(const std::string& reason) {
    m_failure = hasFailed() ? m_failure : reason;
    if (const pid_t first = std::exchange(m_first, 0); first > 0) {
        ::kill(first, SIGKILL);
    }
    m_seeker.abandon();
    m_checkpoints.clear();
}

void DebugBuild::reaped(pid_t pid, int status) {
    m_checkpoints.reaped(pid);
    m_seeker.reaped(pid);
    if (pid == m_first) {
        m_first = 0;
        m_firstStatus = status;
    }
}

} // namespace stopline::agent

#include "gdbmi/agent/program/history/rank_replay.h"

#include "gdbmi/agent/history/history_error.h"
#include "gdbmi/agent/history/mapped_file.h"
#include "gdbmi/agent/history/stored_state.h"
#include "gdbmi/agent/host/agent_hold.h"
#include "gdbmi/agent/host/agent_process.h"
#include "gdbmi/agent/host/checkpoint_policy.h"
#include "gdbmi/agent/program/history/extracted_images.h"
#include "gdbmi/agent/program/history/unpacked_log.h"
#include "gdbmi/agent/program/images/image_restorer.h"
#include "gdbmi/agent/program/past/replay_process.h"
#include "gdbmi/agent/protocol/wire.h"

#include <csignal>
#include <fcntl.h>
#include <iostream>
#include <iterator>
#include <sys/prctl.h>
#include <sys/wait.h>

namespace stopline::agent {

using history::HistoryError;
using history::LogMark;
using trace::CheckpointSlot;
using trace::Mailbox;
using trace::PastEnd;

namespace {

constexpr int kReplayLookUs = 10'000;

class RankReplay {
  public:
    RankReplay(const history::ReplayPlan& plan, int exchangeFile, std::span<std::byte> exchange,
               history::ReplayResult& result)
        : m_plan(plan), m_result(result), m_state(history::StoredState::read(plan.folder, plan.sets.front(), plan.host, plan.rank)), m_exchange(exchange.data(), plan.rank),
          m_joint{.exchangeDescriptor = exchangeFile,
                  .rank = plan.rank,
                  .exchangeBytes = exchange.size(),
                  .hashesDescriptor = 0} {
        if (!m_control.valid()) {
            throw HistoryError::ofSystem("its agent has no memory");
        }
    }
    ~RankReplay() {
        for (CheckpointSlot& slot : m_control->slots) {
            drop(slot);
        }
    }
    RankReplay(const RankReplay&) = delete;
    RankReplay& operator=(const RankReplay&) = delete;

    void run() {
        prepareControl();
        UnpackedLog log(m_plan, m_state.image.checkpoint, *m_control, m_files);
        m_result.logEndNs = log.end().timeNs;
        m_result.logDamage = log.damage();
        m_logEnd = log.end().position;
        chooseWindow(log);
        if (!m_plan.isSnapshot) {
            log.nameMessages(m_state.received, m_window, m_exchange);
        }
        restore();
        if (!m_plan.isSnapshot) {
            replay();
        }
        if (!isSaved() || (!m_plan.isSnapshot && m_exchange.own().hasFinished == 0)) {
            return;
        }
        if (m_hashes.valid()) {
            const history::MappedFile hashes(m_hashes.get(), history::MappedFile::Access::Read, "its hashes");
            log.completeWindow({reinterpret_cast<const trace::SentHash*>(hashes.bytes().data()),
                                hashes.bytes().size() / sizeof(trace::SentHash)});
        }
        m_goal.position.bytes[trace::kContentStream] = log.contentsEnd();
        m_result.images = writeExtractedImages({.plan = m_plan,
                                                .original = m_state.image,
                                                .header = *m_header,
                                                .log = m_files,
                                                .checkpoints = m_kept,
                                                .end = m_goal,
                                                .followsFinalState = m_result.reachesFinalState});
    }

  private:
    [[nodiscard]] bool isSaved() const { return !m_plan.output.empty(); }
    [[nodiscard]] bool isOver() const { return m_exchange.header().isOver.load() != 0; }

    void prepareControl() {
        constexpr std::uint64_t kNever = UINT64_MAX / 2;
        m_control->version = trace::kDataLogVersion;
        m_control->agent = ::getpid();
        m_control->interval = 1; // it takes only the checkpoints in which a replay ends
        m_control->everyEvents = m_control->logStep = m_control->logCeiling = kNever;
        m_files.create(m_plan.logDirectory);
        const ImageHeader& saved = m_state.image.header;
        m_header->stopFunction = saved.stopFunction;
        m_header->libraryBase = saved.libraryBase;
        m_header->mpiLinked = saved.mpiLinked;
        m_header->worldRank = saved.worldRank;
        m_header->worldSize = saved.worldSize;
    }

    void chooseWindow(const UnpackedLog& log) {
        // The last call that a replay certainly begins has these events, and those of a poll before it.
        constexpr std::uint64_t kLastEvents = trace::kMostEventsOfCall + 1;
        const trace::CheckpointInfo& start = m_state.image.checkpoint;
        m_goal = log.markAfter(m_plan.toNs);
        m_exchange.own().wantedCalls = m_goal.position.calls - start.position.calls;
        if (!isSaved()) {
            return;
        }
        m_lastCheckpointEvent = m_goal.event - std::min(m_goal.event, kLastEvents);
        const LogMark& end = m_plan.end;
        m_result.reachesFinalState = m_plan.hasFinalState && end.position.calls <= m_goal.position.calls &&
                                     end.position.calls >= start.position.calls &&
                                     end.position.bytes[trace::kCallStream] <= m_goal.position.bytes[trace::kCallStream];
        if (m_result.reachesFinalState) {
            m_goal = end;
            m_lastCheckpointEvent = std::min(m_lastCheckpointEvent, end.event - std::min(end.event, kLastEvents + 1));
        }
        m_goal.event = std::max(m_goal.event, firstReachableEvent(start));
        m_window = {.firstEvent = std::min(log.markBefore(m_plan.fromNs).event, m_lastCheckpointEvent),
                    .endPosition = m_goal.position.bytes[trace::kCallStream]};
    }

    void restore() {
        const history::SetFile file{.set = m_plan.sets.front(), .host = m_plan.host, .kind = history::FileKind::Images};
        const RestorePlan plan{.recording = m_plan.folder.pathOf(file),
                               .images = {{.description = m_state.stored.description,
                                           .pieces = m_state.stored.pieces,
                                           .key = m_plan.folder.imageKey(file.set, m_plan.rank)}},
                               .folder = m_plan.scratch,
                               .program = m_plan.program};
        if (const std::optional<FaultText> fault =
                restoreCheckpoint(plan, m_plan.libraries, *m_control, m_control.descriptor(), m_files)) {
            throw HistoryError(fault->text + " (" + plan.recording + ")" + (fault->remedy.empty() ? "" : ". ") + fault->remedy);
        }
        m_kept = {&m_control->slots[0]};
    }

    void replay() {
        m_exchange.own().activity = Mailbox::Activity::Running;
        bool goesOn = true;
        if (isSaved() && m_window.firstEvent > m_state.image.checkpoint.event) {
            goesOn = replayToCheckpoint(m_window.firstEvent, false);
        }
        if (isSaved()) {
            m_hashes = debuginfo::FileDescriptor(
                ::open((m_plan.scratch + "/hashes").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR));
            if (!m_hashes.valid()) {
                throw HistoryError::ofSystem("no file can be created in " + m_plan.scratch);
            }
            m_joint.hashesDescriptor = m_hashes.get();
        }
        // `stopline open` then need not replay the whole window.
        if (goesOn && isSaved() && m_lastCheckpointEvent > m_kept.front()->info.event + trace::kMostEventsOfCall) {
            goesOn = replayToCheckpoint(m_lastCheckpointEvent, true);
        }
        if (goesOn) {
            startProcess(0, isSaved());
            watchProcess();
        }
        stopProcess();
        m_exchange.own().activity = Mailbox::Activity::Closed;
        for (; !isOver(); ::usleep(kReplayLookUs)) {
            m_exchange.dropAll();
        }
    }

    /// A checkpoint that is not kept goes at once, so that the rank needs its memory only once.
    void startProcess(std::uint64_t checkpointEvent, bool keepsStart) {
        ReplayProcess& process = m_process.emplace(*m_header, m_logEnd);
        if (!process.valid()) {
            throw HistoryError::ofSystem("its agent has no memory");
        }
        process.joint() = m_joint;
        process.replay().calls = m_kept.front()->info.position.calls;
        if (checkpointEvent != 0) {
            process.replay().laysCheckpoints = trace::ShadowKind::EndsInCheckpoint;
            process.replay().lastEvent = checkpointEvent + trace::kMostEventsOfCall;
        }
        if (!process.start(*m_kept.front()) || process.pid() <= 0) {
            throw HistoryError("its checkpoint cannot fork: the host is out of memory or processes");
        }
        if (!keepsStart) {
            drop(*m_kept.front());
            m_kept.erase(m_kept.begin());
        }
    }

    /// False if the replay has ended before that event.
    bool replayToCheckpoint(std::uint64_t event, bool keepsStart) {
        constexpr std::int64_t kForkPatienceNs = 60'000'000'000;
        startProcess(event, keepsStart);
        watchProcess();
        const auto isNew = [this](const CheckpointSlot& slot) {
            return slot.state.load() != CheckpointSlot::State::Free && std::ranges::count(m_kept, &slot) == 0;
        };
        CheckpointSlot* taken = std::ranges::find_if(m_control->slots, isNew);
        const bool hasCheckpoint = taken != std::end(m_control->slots);
        for (const std::int64_t deadline = monotonicNs() + kForkPatienceNs;
             hasCheckpoint && taken->state.load() == CheckpointSlot::State::Claimed && monotonicNs() < deadline;) {
            ::usleep(1000);
        }
        if (!hasCheckpoint || taken->state.load() != CheckpointSlot::State::Ready) {
            if (m_process->ended() == PastEnd::Present && m_result.failure.text.empty()) {
                noteFailure("cannot take a checkpoint in its replay");
            }
            m_exchange.own().hasFinished = m_kept.empty() ? 0U : m_exchange.own().hasFinished.load();
            return false;
        }
        stopProcess();
        m_kept.insert(m_kept.begin(), taken);
        return true;
    }

    void watchProcess() {
        ReplayProcess& process = *m_process;
        Mailbox& box = m_exchange.own();
        for (bool hasEnded = false; !hasEnded && !isOver();) {
            ::usleep(kReplayLookUs);
            int status = 0;
            for (pid_t pid = 0; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
                process.reaped(pid, status);
            }
            if (box.activity.load() == Mailbox::Activity::Running) {
                process.checkProgress();
            }
            hasEnded = process.ended() != PastEnd::None;
            const std::uint64_t calls = process.replay().calls.load();
            box.doneCalls = calls - m_state.image.checkpoint.position.calls;
            if (isSaved() && calls >= m_goal.position.calls && process.replay().lastEvent == 0) {
                box.hasFinished = 1;
            }
        }
        // After its last call, the rank repeats the failure of the job.
        if (process.ended() > PastEnd::Present && process.replay().calls.load() < m_goal.position.calls) {
            noteFailure(reasonOf(process.replay()));
        }
    }

    void noteFailure(const std::string& text) {
        m_result.failure = {.text = text, .event = m_process->header().eventCount};
    }

    void stopProcess() {
        if (!m_process) {
            return;
        }
        if (const auto difference = m_process->difference(); difference && m_result.doubt.text.empty()) {
            m_result.doubt = {.text = difference->cause, .event = difference->event, .site = m_process->trustControl().site};
        }
        const pid_t pid = m_process->pid();
        m_process.reset();
        if (pid > 0) {
            ::waitpid(pid, nullptr, 0);
        }
        const Mailbox& box = m_exchange.own();
        m_result.comparedMessages = box.comparedMessages;
        if (box.wrongReductionEvent != 0) {
            m_result.reduction = {.text = "has other data in a reduction than it had live",
                                  .event = box.wrongReductionEvent,
                                  .site = box.wrongReductionSite};
        }
    }

    static void drop(CheckpointSlot& slot) {
        if (slot.state.load() == CheckpointSlot::State::Ready && isDescendant(slot.pid)) {
            ::kill(slot.pid, SIGKILL);
        }
        slot.request = 0;
        slot.state = CheckpointSlot::State::Free;
    }

    const history::ReplayPlan& m_plan;
    history::ReplayResult& m_result;
    history::StoredState m_state;
    trace::Exchange m_exchange;
    trace::JointControl m_joint;
    SharedBlock<trace::DataControl> m_control{"stopline-data"};
    DataLogFiles m_files{*m_control};
    std::unique_ptr<trace::MappingHeader> m_header = std::make_unique<trace::MappingHeader>();
    debuginfo::FileDescriptor m_hashes;
    trace::LogPosition m_logEnd;
    LogMark m_goal; ///< the end of the wanted time
    UnpackedLog::Window m_window;
    std::uint64_t m_lastCheckpointEvent = 0;
    std::vector<CheckpointSlot*> m_kept; ///< newest first
    std::optional<ReplayProcess> m_process;
};

} // namespace

int replayRankOfHistory() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    ::signal(SIGXFSZ, SIG_IGN);
    const auto plan = wire::decode<history::ReplayPlan>(std::string(std::istreambuf_iterator<char>(std::cin), {}));
    if (!plan || plan->sets.empty()) {
        return 2;
    }
    // A restored process inherits the agent's standard descriptors.
    const debuginfo::FileDescriptor answer(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    history::ReplayResult result;
    try {
        const debuginfo::FileDescriptor file(::open(plan->exchange.c_str(), O_RDWR | O_CLOEXEC));
        const history::MappedFile exchange(file.get(), history::MappedFile::Access::Write, "the memory for messages");
        RankReplay(*plan, file.get(), exchange.bytes(), result).run();
    } catch (const std::exception& error) {
        result.error = error.what();
    }
    const std::string bytes = wire::encode(std::move(result));
    return ::write(answer.get(), bytes.data(), bytes.size()) == std::ssize(bytes) ? 0 : 1;
}

} // namespace stopline::agent

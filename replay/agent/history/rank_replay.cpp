#include "replay/agent/history/rank_replay.h"

#include "replay/agent/history/extracted_images.h"
#include "replay/agent/history/restored_cut.h"
#include "replay/agent/history/unpacked_log.h"
#include "replay/agent/past/replay_process.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/mapped_file.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/checkpoint_policy.h"
#include "replay/protocol/wire.h"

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

/// A series of failed polls has one odd event, and can outlast a part.
std::uint64_t firstEventAfter(const trace::CheckpointInfo& checkpoint) {
    return checkpoint.event % 2 == 1 ? checkpoint.event : firstReachableEvent(checkpoint);
}

class RankReplay {
  public:
    RankReplay(const history::ReplayPlan& plan, int exchangeFile, std::span<std::byte> exchange,
               history::ReplayResult& result)
        : m_plan(plan), m_result(result), m_start(plan, plan.sets.front()),
          m_exchange(exchange.data(), plan.rank) {
        m_joint.exchangeDescriptor = exchangeFile;
        m_joint.rank = plan.rank;
        m_joint.exchangeBytes = exchange.size();
    }

    void run() {
        prepareHeader();
        UnpackedLog log(m_plan, m_start.place(), m_start.control(), m_start.files());
        m_result.logEndNs = log.end().timeNs;
        m_result.logDamage = log.damage();
        m_logEnd = log.end().position;
        m_lastRelevantEvent = log.lastRelevantEvent();
        chooseWindow(log);
        if (!m_plan.isSnapshot) {
            log.nameMessages(m_start.state().received, m_window, m_exchange);
        }
        m_start.restore();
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
        std::vector<CheckpointSlot*> checkpoints = usableCheckpoints();
        std::optional<RestoredCut> end;
        if (m_plan.endSet != 0) {
            checkpoints.insert(checkpoints.begin(), &restoreEnd(end, *checkpoints.front(), log));
            // The log can end at the set, before the call on whose entry the image stands.
            m_goal.event = std::max(m_goal.event, firstEventAfter(end->place()));
        }
        m_result.images = writeExtractedImages({.plan = m_plan,
                                                .original = m_start.state().image,
                                                .header = *m_header,
                                                .log = m_start.files(),
                                                .checkpoints = checkpoints,
                                                .end = m_goal,
                                                .followsFinalState = m_result.reachesFinalState});
    }

  private:
    [[nodiscard]] bool isSaved() const { return !m_plan.output.empty(); }
    [[nodiscard]] bool isOver() const { return m_exchange.header().isOver.load() != 0; }

    void prepareHeader() {
        const ImageHeader& saved = m_start.state().image.header;
        m_header->stopFunction = saved.stopFunction;
        m_header->libraryBase = saved.libraryBase;
        m_header->mpiLinked = saved.mpiLinked;
        m_header->worldRank = saved.worldRank;
        m_header->worldSize = saved.worldSize;
    }

    void chooseWindow(const UnpackedLog& log) {
        // The last call that a replay certainly begins has these events, and those of a poll before it.
        constexpr std::uint64_t kLastEvents = trace::kMostEventsOfCall + 1;
        const trace::CheckpointInfo& start = m_start.place();
        m_goal = log.endOfPart();
        if (!m_plan.hasFinalState && m_plan.end.event != 0) {
            const LogMark exact = log.endOfCallAfter(m_plan.end.event).value_or(m_goal);
            m_goal = exact.position.calls < m_goal.position.calls ? exact : m_goal;
        }
        m_exchange.own().wantedCalls = m_goal.position.calls - start.position.calls;
        if (!isSaved()) {
            return;
        }
        m_lastCheckpointEvent = m_goal.event - std::min(m_goal.event, kLastEvents);
        const LogMark& end = m_plan.end;
        m_result.reachesFinalState =
            m_plan.hasFinalState && end.position.calls <= m_goal.position.calls &&
            end.position.calls >= start.position.calls &&
            end.position.bytes[trace::kCallStream] <= m_goal.position.bytes[trace::kCallStream];
        if (m_result.reachesFinalState) {
            m_goal = end;
            m_lastCheckpointEvent =
                std::min(m_lastCheckpointEvent, end.event - std::min(end.event, kLastEvents + 1));
        }
        m_goal.event = std::max(m_goal.event, firstEventAfter(start));
        m_window = {.firstEvent = std::min(log.markBefore(m_plan.fromNs).event, m_lastCheckpointEvent),
                    .endPosition = m_goal.position.bytes[trace::kCallStream]};
        if (m_plan.focusNs != INT64_MAX) {
            m_lastCheckpointEvent = std::min(m_lastCheckpointEvent, log.markBefore(m_plan.focusNs).event);
        }
    }

    void replay() {
        Mailbox& box = m_exchange.own();
        ReplayProcess process(*m_header, m_logEnd);
        if (!process.valid()) {
            throw HistoryError::ofSystem("its agent has no memory");
        }
        if (isSaved()) {
            prepareSaving();
        }
        CheckpointSlot& start = m_start.checkpoint();
        process.joint() = m_joint;
        process.replay().calls = start.info.position.calls;
        box.activity = Mailbox::Activity::Running;
        if (!process.start(start) || process.pid() <= 0) {
            throw HistoryError("its checkpoint cannot fork: the host is out of memory or processes");
        }
        if (!isSaved() || m_joint.checkpointEvents[0] != 0) { // the rank then needs its memory only once
            RestoredCut::drop(start);
        }
        watch(process);
        if (const pid_t pid = process.pid(); pid > 0) {
            ::kill(pid, SIGKILL);
            ::waitpid(pid, nullptr, 0);
            process.reaped(pid, 0);
        }
        noteDifferences(process);
        box.activity = Mailbox::Activity::Closed;
        for (; !isOver(); ::usleep(kReplayLookUs)) {
            m_exchange.dropAll();
        }
    }

    void prepareSaving() {
        m_hashes = FileDescriptor(
            ::open((m_plan.scratch + "/hashes").c_str(), O_RDWR | O_CREAT | O_CLOEXEC, S_IRUSR | S_IWUSR));
        if (!m_hashes.valid()) {
            throw HistoryError::ofSystem("no file can be created in " + m_plan.scratch);
        }
        const std::uint64_t start = m_start.place().event;
        m_joint.hashesDescriptor = m_hashes.get();
        m_joint.firstEvent = m_window.firstEvent;
        if (m_window.firstEvent > start) {
            m_joint.checkpointEvents[0] = m_window.firstEvent;
        }
        // With a second one, `stopline open` need not replay the whole window.
        if (m_plan.endSet == 0 &&
            m_lastCheckpointEvent > std::max(m_window.firstEvent, start) + trace::kMostEventsOfCall) {
            m_joint.checkpointEvents[1] = m_lastCheckpointEvent;
        }
    }

    void watch(ReplayProcess& process) {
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
            if (const std::uint64_t compared = box.comparedMessages; !process.difference()) {
                m_result.comparedMessages = compared;
            }
            const std::uint64_t calls = process.replay().calls.load();
            box.doneCalls = calls - m_start.place().position.calls;
            box.hasFinished = isSaved() && calls >= m_goal.position.calls ? 1 : 0;
        }
        // After its last call, the rank repeats the failure of the job.
        if (process.ended() > PastEnd::Present && process.replay().calls.load() < m_goal.position.calls) {
            m_result.failure = {.text = reasonOf(process.replay()), .event = process.header().eventCount};
        }
    }

    /// A replay runs on until all saved ranks have arrived. What it does then is no part of the verdict.
    void noteDifferences(const ReplayProcess& process) {
        const auto difference = process.difference();
        if (difference && difference->event <= m_lastRelevantEvent) {
            m_result.doubt = {
                .text = difference->cause, .event = difference->event, .site = process.trustControl().site};
        }
        const Mailbox& box = m_exchange.own();
        if (!difference) {
            m_result.comparedMessages = box.comparedMessages;
        }
        if (box.wrongReductionEvent != 0 && box.wrongReductionEvent <= m_lastRelevantEvent) {
            m_result.reduction = {.text = "has other data in a reduction than it had live",
                                  .event = box.wrongReductionEvent,
                                  .site = box.wrongReductionSite};
        }
    }

    /// The true image that follows `previous`.
    CheckpointSlot& restoreEnd(std::optional<RestoredCut>& end, const CheckpointSlot& previous,
                               const UnpackedLog& log) const {
        const std::uint64_t calls = end.emplace(m_plan, m_plan.endSet).place().position.calls;
        if (calls > m_goal.position.calls) {
            throw HistoryError("its log ends before set " + std::to_string(m_plan.endSet) + ": " +
                               log.whyShortOfEndSet());
        }
        if (calls <= previous.info.position.calls) {
            throw HistoryError("it has made no MPI call in the wanted time (raise --last)");
        }
        end->restore();
        return end->checkpoint();
    }

    /// Those within the window, newest first.
    [[nodiscard]] std::vector<CheckpointSlot*> usableCheckpoints() const {
        constexpr std::int64_t kForkPatienceNs = 30'000'000'000;
        const std::int64_t deadline = monotonicNs() + kForkPatienceNs;
        std::vector<CheckpointSlot*> usable;
        for (CheckpointSlot& slot :
             std::span(m_start.control().slots).first(1 + std::size(m_joint.checkpointEvents))) {
            const bool isInWindow = slot.info.position.calls <= m_goal.position.calls &&
                                    firstEventAfter(slot.info) <= m_goal.event;
            while (isInWindow && slot.state.load() == CheckpointSlot::State::Claimed &&
                   monotonicNs() < deadline) {
                ::usleep(1000);
            }
            if (isInWindow && slot.state.load() == CheckpointSlot::State::Ready) {
                usable.insert(usable.begin(), &slot);
            }
        }
        if (usable.empty()) {
            throw HistoryError("its threads have allowed no checkpoint in the wanted time (raise --last)");
        }
        return usable;
    }

    const history::ReplayPlan& m_plan;
    history::ReplayResult& m_result;
    RestoredCut m_start;
    trace::Exchange m_exchange;
    trace::JointControl m_joint{};
    std::unique_ptr<trace::MappingHeader> m_header = std::make_unique<trace::MappingHeader>();
    FileDescriptor m_hashes;
    trace::LogPosition m_logEnd;
    LogMark m_goal; ///< the end of the wanted time
    UnpackedLog::Window m_window;
    std::uint64_t m_lastCheckpointEvent = 0;
    std::uint64_t m_lastRelevantEvent = 0;
};

} // namespace

int replayRankOfHistory() {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    ::prctl(PR_SET_CHILD_SUBREAPER, 1);
    ::signal(SIGXFSZ, SIG_IGN);
    const auto plan =
        wire::decode<history::ReplayPlan>(std::string(std::istreambuf_iterator<char>(std::cin), {}));
    if (!plan || plan->sets.empty()) {
        return 2;
    }
    // A restored process inherits the agent's standard descriptors.
    const FileDescriptor answer(::fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, STDERR_FILENO + 1));
    ::dup2(STDERR_FILENO, STDOUT_FILENO);
    history::ReplayResult result;
    try {
        const FileDescriptor file(::open(plan->exchange.c_str(), O_RDWR | O_CLOEXEC));
        const history::MappedFile exchange(file.get(), history::MappedFile::Access::Write,
                                           "the memory for messages");
        RankReplay(*plan, file.get(), exchange.bytes(), result).run();
    } catch (const std::exception& error) {
        result.error = error.what();
    }
    const std::string bytes = wire::encode(result);
    return ::write(answer.get(), bytes.data(), bytes.size()) == std::ssize(bytes) ? 0 : 1;
}

} // namespace stopline::agent

#include "replay/agent/history/replay_group.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/host_limits.h"
#include "replay/agent/history/host_sum.h"
#include "replay/agent/history/message_relay.h"
#include "replay/agent/history/rank_agent.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/mapped_file.h"
#include "replay/protocol/host/agent_hold.h"
#include "replay/protocol/host/agent_program.h"
#include "replay/protocol/wire.h"

#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sched.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stopline::agent {

using history::HistoryError;
using trace::Mailbox;

namespace {

volatile std::sig_atomic_t groupIsCancelled = 0;

std::string temporaryDirectoryOr(const char* usual) {
    const char* chosen = std::getenv("TMPDIR");
    return chosen != nullptr && *chosen != '\0' ? chosen : usual;
}

/// Only the pages that are used take memory. Blocks are up to twice as large as their messages.
FileDescriptor createExchangeFile(std::int32_t ranks) {
    std::uint64_t bytes = 2 * process::HostMemory::read().total;
    for (const auto resource : {RLIMIT_AS, RLIMIT_FSIZE}) {
        if (rlimit limit{}; ::getrlimit(resource, &limit) == 0) {
            bytes = std::min<std::uint64_t>(bytes, limit.rlim_cur / 4);
        }
    }
    FileDescriptor file(::memfd_create("stopline-exchange", MFD_CLOEXEC));
    if (::ftruncate(file.get(), off_t(bytes + trace::Exchange::fixedBytes(ranks))) != 0) {
        throw HistoryError::ofSystem("there is no memory for the messages");
    }
    return file;
}

/// A launcher binds its process to one core or socket, and the ranks would inherit that.
void useAllProcessors() {
    cpu_set_t all;
    std::memset(&all, 0xff, sizeof all);
    ::sched_setaffinity(0, sizeof all, &all);
}

/// Some consecutive ranks, which share an exchange.
class ReplayGroup {
  public:
    /// `mpi` is null if this is the only group.
    ReplayGroup(const history::JointPlan& plan, std::string folder, const SiteMpi* mpi)
        : m_plan(plan), m_folder(std::move(folder)), m_mpi(mpi),
          m_number(mpi != nullptr ? mpi->rank() : 0), m_groups{.ranks = std::int32_t(plan.hostOfRank.size()),
                                                               .groups = mpi != nullptr ? mpi->size() : 1},
          m_file(createExchangeFile(m_groups.ranks)),
          m_memory(m_file.get(), history::MappedFile::Access::Write, "the memory for messages"),
          m_exchange(m_memory.bytes().data(), 0) {
        m_exchange.initialise(m_memory.bytes().size(), m_groups.ranks);
        if (mpi != nullptr) {
            m_relay.emplace(*mpi, m_memory.bytes());
        }
    }
    ~ReplayGroup() {
        m_agents.clear();
        std::error_code ignored;
        std::filesystem::remove_all(m_scratch, ignored);
    }
    ReplayGroup(const ReplayGroup&) = delete;
    ReplayGroup& operator=(const ReplayGroup&) = delete;

    /// Returns false after a cancel.
    bool run() {
        try {
            startAgents();
        } catch (const HistoryError& error) {
            m_result.error = error.what(); // the other groups learn of it in the first round
        }
        while (const std::optional<GroupCounts> all = countAllGroups()) {
            if (m_exchange.header().isOver != 0 && all->agents == 0 && !all->hasBatchesInFlight()) {
                finish();
                return true;
            }
            judge(*all);
            printProgress(*all);
        }
        return false;
    }

  private:
    [[nodiscard]] const history::SavedRankPlan* savedPlanOf(std::int32_t rank) const {
        const auto found = std::ranges::find(m_plan.saved, rank, &history::SavedRankPlan::rank);
        return found != m_plan.saved.end() ? &*found : nullptr;
    }

    void startAgents() {
        std::vector<std::int32_t> ranks;
        for (std::int32_t rank = m_groups.firstOf(m_number); rank < m_groups.firstOf(m_number + 1); ++rank) {
            if (savedPlanOf(rank) != nullptr) {
                m_saved.push_back(rank);
            }
            if (savedPlanOf(rank) != nullptr || !m_plan.common.isSnapshot) {
                ranks.push_back(rank);
            }
        }
        checkMemory(m_plan.common.isSnapshot ? 0 : ranks.size());
        std::string scratch = temporaryDirectoryOr("/tmp") + "/stopline-replay-XXXXXX";
        if (::mkdtemp(scratch.data()) == nullptr) {
            throw HistoryError::ofSystem("the temporary folder " + scratch + " cannot be created");
        }
        m_scratch = scratch;
        for (const std::int32_t rank : ranks) {
            m_agents.try_emplace(rank, m_plan.agent, planOf(rank));
        }
    }

    /// All groups call it. Each measures its host before any of them starts a rank.
    void checkMemory(std::size_t replayed) const {
        const std::uint64_t free = process::HostMemory::read().available;
        const std::uint64_t own = history::replayBytes(m_plan.imageBytes, replayed, m_saved.size());
        const std::uint64_t needed =
            m_mpi != nullptr ? sumOverHost(*m_mpi, own, [] { return groupIsCancelled != 0; }) : own;
        if (needed > free) {
            const auto text = [](std::uint64_t bytes) { return std::to_string(bytes >> 20U) + " MiB"; };
            throw HistoryError("the replay needs at least " + text(needed) +
                               " of memory on a host that has " + text(free) +
                               " free. Spread it over more hosts with --launcher, or take a snapshot with "
                               "--last 0");
        }
    }

    [[nodiscard]] history::ReplayPlan planOf(std::int32_t rank) const {
        history::ReplayPlan plan = m_plan.common;
        plan.rank = rank;
        plan.host = m_plan.hostOfRank[std::size_t(rank)];
        plan.exchange = process::descriptorPath(m_file.get());
        plan.program = m_plan.programs.empty() ? std::string() : m_plan.programs[std::size_t(rank)];
        if (plan.logDirectory.empty()) {
            plan.logDirectory = temporaryDirectoryOr("/var/tmp"); // /tmp is often in memory
        }
        plan.scratch = m_scratch + '/' + std::to_string(rank);
        if (std::error_code error; !std::filesystem::create_directory(plan.scratch, error)) {
            throw HistoryError::ofSystem(plan.scratch + " cannot be created", error.value());
        }
        if (const history::SavedRankPlan* saved = savedPlanOf(rank)) {
            plan.output = m_folder + '/' + std::to_string(rank);
            plan.keys = saved->keys;
            plan.hasFinalState = saved->hasFinalState;
            plan.end = saved->end;
        }
        return plan;
    }

    [[nodiscard]] GroupCounts countOwn() {
        if (m_relay && m_relay->lacksMemory()) {
            m_result.error = "a host has no memory for the messages of the replay";
        }
        GroupCounts own{.failures = m_result.error.empty() ? 0U : 1U};
        for (auto& [rank, agent] : m_agents) {
            const std::optional<history::ReplayResult>& result = agent.result();
            const bool isThrottled = m_exchange.mailbox(rank).activity.load() == Mailbox::Activity::Throttled;
            own.agents += result ? 0 : 1;
            own.failures += result && !result->error.empty() ? 1 : 0;
            own.advancing += m_exchange.advances(rank) || isThrottled ? 1 : 0;
        }
        for (const std::int32_t rank : m_saved) {
            const Mailbox& box = m_exchange.mailbox(rank);
            const Mailbox::Activity activity =
                box.activity.load(); // before `hasFinished`, which is set first
            const bool isUnfinished = box.hasFinished == 0;
            own.preparing += activity == Mailbox::Activity::Preparing ? 1 : 0;
            own.unfinished += isUnfinished ? 1 : 0;
            own.failures += activity == Mailbox::Activity::Closed && isUnfinished ? 1 : 0;
            own.doneCalls += std::min(box.doneCalls.load(), box.wantedCalls.load());
            own.wantedCalls += box.wantedCalls;
        }
        return own;
    }

    /// One round, during which the relay works. All groups get the same counts. Nothing after a cancel.
    [[nodiscard]] std::optional<GroupCounts> countAllGroups() {
        constexpr useconds_t kRoundUs = 10'000;
        if (!m_relay) {
            ::usleep(kRoundUs);
            return groupIsCancelled != 0 ? std::nullopt : std::optional(countOwn());
        }
        const std::int64_t endNs = monotonicNs() + std::int64_t{kRoundUs} * 1000;
        m_relay->beginRound(countOwn());
        std::optional<GroupCounts> all;
        while (!all || monotonicNs() < endNs) {
            if (groupIsCancelled != 0) {
                return std::nullopt;
            }
            carryMessages();
            if (!all) {
                all = m_relay->endRound();
            }
        }
        return all;
    }

    /// The ranks need the processors, but an answer often comes at once.
    void carryMessages() {
        constexpr int kYieldsBeforeSleep = 200;
        constexpr useconds_t kSleepUs = 100;
        if (m_relay->carry()) {
            m_yields = 0;
        } else if (m_yields < kYieldsBeforeSleep) {
            ++m_yields;
            ::sched_yield();
        } else {
            ::usleep(kSleepUs);
        }
    }

    void judge(const GroupCounts& all) {
        constexpr int kIdleRoundsOfStall =
            100; // a rank changes its activity a moment after its message comes
        if (m_exchange.header().isOver != 0) {
            return;
        }
        m_idleRounds = all.advancing != 0 || all.hasBatchesInFlight() ? 0 : m_idleRounds + 1;
        const bool hasStalled = m_idleRounds >= kIdleRoundsOfStall;
        const auto starved = std::ranges::find_if(
            m_saved, [this](std::int32_t rank) { return m_exchange.mailbox(rank).hasFinished == 0; });
        if (hasStalled && starved != m_saved.end()) {
            m_result.starvedRank = *starved;
            m_result.awaited = {m_exchange.mailbox(*starved).awaited.channel};
        }
        if (hasStalled || all.unfinished == 0 || all.failures != 0 || all.agents == 0) {
            m_exchange.header().isOver = 1;
        }
    }

    void printProgress(const GroupCounts& all) {
        const std::uint64_t thousandths = 1000 * (all.doneCalls + 1) / (all.wantedCalls + 1);
        if (m_number == 0 && all.preparing == 0 && std::exchange(m_printed, thousandths) != thousandths) {
            std::printf("%s %d\n", history::kProgressWord, int(thousandths));
            std::fflush(stdout);
        }
    }

    void finish() {
        if (m_relay) {
            m_relay->finish();
        }
        m_result.firstRank = m_groups.firstOf(m_number);
        m_result.ranks.resize(std::size_t(m_groups.firstOf(m_number + 1) - m_result.firstRank));
        for (auto& [rank, agent] : m_agents) {
            m_result.ranks[std::size_t(rank - m_result.firstRank)] = agent.result().value();
        }
        const std::string path = m_folder + '/' + history::kGroupResultFile + std::to_string(m_number);
        std::ofstream file(path);
        file << wire::encode(m_result);
        if (file.close(); !file) {
            throw HistoryError::ofSystem(path + " cannot be written");
        }
    }

    const history::JointPlan& m_plan;
    std::string m_folder;
    const SiteMpi* m_mpi;
    std::int32_t m_number;
    history::RankGroups m_groups;
    FileDescriptor m_file;
    history::MappedFile m_memory;
    trace::Exchange m_exchange;
    std::optional<MessageRelay> m_relay;
    std::string m_scratch;
    std::vector<std::int32_t> m_saved; ///< of this group
    std::map<std::int32_t, RankAgent> m_agents;
    history::GroupResult m_result;
    int m_idleRounds = 0;
    int m_yields = 0;
    std::uint64_t m_printed = UINT64_MAX;
};

history::JointPlan readJointPlan(const std::string& folder) {
    std::ifstream file(folder + '/' + history::kJointPlanFile);
    auto plan = wire::decode<history::JointPlan>(std::string(std::istreambuf_iterator<char>(file), {}));
    if (!plan) {
        throw HistoryError(folder + " cannot be read. Give -o a file in a folder that all hosts share");
    }
    return std::move(*plan);
}

} // namespace

int replayGroupOfHistory(const std::string& folder) {
    try {
        const history::JointPlan plan = readJointPlan(folder);
        std::optional<SiteMpi> mpi;
        if (!plan.mpiLibrary.empty()) {
            mpi.emplace(plan.mpiLibrary);
            if (mpi->size() == 1 && launcherPlace().size > 1) {
                throw HistoryError("the launcher does not work with " + plan.mpiLibrary +
                                   ". Use that of the job, with its options for MPI");
            }
            useAllProcessors();
        }
        for (const int signal : {SIGTERM, SIGINT, SIGHUP}) {
            std::signal(signal, [](int) { groupIsCancelled = 1; });
        }
        if (!ReplayGroup(plan, folder, mpi ? &*mpi : nullptr).run()) {
            if (mpi) { // at the first exit, a launcher kills the groups that still delete their folders
                constexpr unsigned kCleaningSeconds = 2;
                ::sleep(kCleaningSeconds);
            }
            return 1;
        }
        if (mpi) {
            mpi->finalize();
        }
        return 0;
    } catch (const HistoryError& error) {
        std::fprintf(stderr, "stopline-agent: %s.\n", error.what());
        return 1;
    }
}

} // namespace stopline::agent

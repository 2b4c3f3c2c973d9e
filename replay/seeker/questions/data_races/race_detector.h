#pragma once

#include "replay/seeker/questions/data_races/lock_order.h"
#include "replay/seeker/questions/data_races/site_table.h"
#include "replay/seeker/questions/data_races/skipped_stacks.h"
#include "replay/seeker/questions/data_races/task_order.h"
#include "replay/seeker/questions/data_races/thread_streams.h"

namespace stopline::races {

/// The first occurrence of a race between two sites.
struct Conflict {
    Access earlier;
    Access later;
    Address address = 0;
    Address region = 0;
    bool inTask = false;
    bool isScalar = false; ///< the later site kept to this address
    /// If one thread has made both accesses: the size of its team.
    std::shared_ptr<const int> teamSize = {};

    [[nodiscard]] bool isPossible() const { return !teamSize || *teamSize > 1; }
};

/// Finds the accesses that no synchronisation orders. Checks the streams of one replay. ObservedThreads owns
/// it, and also the SiteTable to which it refers. See resources/docs/internals/data-races.md.
class RaceDetector final : public StreamReader {
  public:
    RaceDetector(SiteTable& sites, int pid);

    /// Number 0 is the main thread. The others are checked once they get work whose start was seen.
    void addThread(std::uint32_t number, Address stackBegin, Address stackPointer);
    void onRuns(std::uint32_t number, std::span<const translation::RunRecord> runs) override;
    void onEvent(std::uint32_t number, const translation::EventRecord& event) override;
    void onCall(std::uint32_t number, const CallRecord& logged) override;

    /// The conflicts are in the order of their discovery.
    [[nodiscard]] const std::vector<Conflict>& conflicts() const { return m_conflicts; }
    /// The replay must be repeated with all accesses.
    [[nodiscard]] bool lacksStackAccesses() const { return m_sites.skipsOwnStacks() && m_stacks.areShared(); }
    /// Describes the code that ran without checks. The texts complete "rank N ...".
    [[nodiscard]] std::set<std::string> omissions() const;
    /// Describes the limits of the checks. The texts complete "rank N ...".
    [[nodiscard]] std::set<std::string> caveats() const;
    [[nodiscard]] std::uint64_t bytes() const { return m_history.bytes() + m_locks.bytes(); }

  private:
    [[nodiscard]] Thread& resume(std::uint32_t number, const translation::EventRecord& event);
    [[nodiscard]] bool checks(const Thread& thread);
    void access(Thread& thread, SiteId site, const AccessHistory::Pieces& pieces);
    void addRun(Thread& thread, const translation::RunRecord& run);
    void accessArguments(Thread& thread, const CallRecord& record);
    [[nodiscard]] bool isFromRuntime(const Thread& thread, const CallRecord& record);
    [[nodiscard]] bool isSystemCode(Address code) {
        return code != 0 && m_sites.code().partAt(code).role != LoadedCode::Role::Other;
    }
    void noteStart(const Thread& thread, const OpenCall& call);
    void onReturn(Thread& thread, std::uint64_t result);
    void onConflict(const Access& earlier, const Access& later, Address address);

    SiteTable& m_sites;
    Strands m_strands;
    AccessHistory m_history;
    LockOrder m_locks{m_strands};
    TaskOrder m_tasks;
    SkippedStacks m_stacks;
    std::unordered_map<std::uint32_t, Thread> m_threads;
    std::shared_ptr<Strand> m_unknown = m_strands.begin({}); ///< of the threads that are not checked
    bool m_isScalar = false;                                 ///< of the access that is being added
    std::vector<Conflict> m_conflicts;
    std::map<std::tuple<SiteId, SiteId, bool>, std::size_t> m_known;
    std::set<std::string> m_omissions;
    bool m_hasUnknownThread = false;
    std::set<SiteId> m_undecoded;
    std::set<SiteId> m_libraries;
};

} // namespace stopline::races

#include "replay/seeker/questions/memory/race_search.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/seeker/questions/memory/discarded_loads.h"
#include "replay/seeker/questions/memory/race_report.h"

#include <cstring>
#include <ranges>
#include <utility>

namespace stopline::memory {

namespace {

struct Detection {
    StretchResult result;
    races::Verdicts verdicts;
    std::set<std::string> gaps;
    std::vector<races::Watch> doubtfulLoads = {};
};

constexpr std::size_t kMostRaces = 100;

/// Publishes interim results, so that a cancelled search has them.
class RaceDrafts {
  public:
    explicit RaceDrafts(Publish publish) : m_publish(std::move(publish)) {}

    /// It takes a tenth of the time at most, unless the replay has ended.
    void update(CheckedReplay& replay, bool isLast) {
        constexpr int kShare = 10;
        const std::vector<races::Conflict>& conflicts = replay.threads().detector().conflicts();
        const auto begin = std::chrono::steady_clock::now();
        if ((begin < m_due && !isLast) || std::exchange(m_conflicts, conflicts.size()) == conflicts.size()) {
            return;
        }
        const races::Verdicts verdicts = races::judgeConflicts(conflicts, replay.threads().sites());
        withdraw();
        // A flag may order the other accesses, and equal stores need their values.
        for (const races::Verdict& verdict :
             verdicts.races | std::views::take(verdicts.flags.empty() ? kMostRaces : 0)) {
            if (verdict.pattern < Race::Pattern::EqualStores) {
                publish(replay, verdict, isLast);
            }
        }
        m_due = begin + kShare * (std::chrono::steady_clock::now() - begin);
    }

    void withdraw() {
        if (std::exchange(m_hasRaces, false)) {
            m_publish({.kind = Problem::Kind::DataRace, .race = {.draft = ++m_number}});
        }
    }

  private:
    /// The replay has gone on since the accesses, so only a static variable is still the same.
    void publish(CheckedReplay& replay, const races::Verdict& verdict, bool isLast) {
        CodeLayout& layout = replay.stretch().layout;
        const Address address = verdict.conflict.address;
        Problem problem = outlineOf(verdict, layout);
        const auto [name, isNew] = m_names.try_emplace(address);
        if (isNew && !isLast && layout.image().files().isInSegment(address)) {
            name->second = nameFromThread(replay, replay.probe().registers(), address, {}).element;
        }
        problem.element = name->second;
        consultSource(verdict, layout, problem);
        problem.race.draft = m_number;
        m_hasRaces = true;
        m_publish(std::move(problem));
    }

    Publish m_publish;
    std::uint32_t m_number = 1;
    bool m_hasRaces = false;
    std::size_t m_conflicts = 0;
    std::chrono::steady_clock::time_point m_due;
    std::map<Address, std::string> m_names;
};

/// Nothing if the setup skips stacks that turn out to be shared.
std::optional<Detection> tryToDetect(Stretch& stretch, const Setup& setup, RaceDrafts& drafts) {
    CheckedReplay replay(stretch, setup);
    while (replay.next().kind != Pause::Kind::End) {
        if (replay.threads().detector().lacksStackAccesses()) {
            return std::nullopt;
        }
        drafts.update(replay, false);
    }
    const Ending ending = replay.ending();
    for (const int thread : replay.probe().tracee().otherThreads()) {
        replay.probe().tracee().stopOther(thread);
    }
    const races::RaceDetector& detector = replay.threads().finish();
    if (detector.lacksStackAccesses()) {
        return std::nullopt;
    }
    drafts.update(replay, true);
    Detection found{{ending, !detector.omissions().empty()},
                    races::judgeConflicts(detector.conflicts(), replay.threads().sites()),
                    detector.caveats()};
    found.doubtfulLoads = doubtfulLoads(replay, found.verdicts.races);
    found.gaps.merge(detector.omissions());
    if (const trace::ReplayControl& control = replay.probe().replay();
        trace::isSerious(control.differs.load()) && ending.kind != Ending::Kind::Failed) {
        const std::string cause(control.difference.cause,
                                ::strnlen(control.difference.cause, sizeof control.difference.cause));
        if (found.verdicts.races.empty() || !cause.starts_with("prints")) { // a race explains other output
            found.gaps.insert("was checked in a replay that differs from the live run: it " + cause);
        }
    }
    for (const std::string& file : found.verdicts.unreadableFiles) {
        found.gaps.insert("cannot read " + file + ", so atomic loads and stores there may count as races");
    }
    return found;
}

/// Finds the races whose loads are discarded. Each load takes a replay.
class LoadSieve {
  public:
    /// True if the setup has changed.
    bool sift(Stretch& stretch, Setup& setup, Detection& found) {
        constexpr std::size_t kMostLoads = 24;
        const std::size_t known = setup.discardedLoads.size();
        for (const races::Watch& load : found.doubtfulLoads) {
            if (m_tried.size() == kMostLoads) {
                found.gaps.emplace("may discard the loaded values of some of these races; check it at -O1");
            } else if (m_tried.insert(load.instruction).second && discardsLoad(stretch, load)) {
                setup.discardedLoads.insert(load.instruction);
            }
        }
        for (const Address load : setup.discardedLoads) {
            const debuginfo::CodeLine line = stretch.layout.program().lineAt(load);
            found.gaps.insert("loads a value at " +
                              seek::Spot{.moment = {}, .file = line.file, .line = line.line}.place() +
                              " that it then discards; that load was not checked further");
        }
        return setup.discardedLoads.size() != known;
    }

  private:
    std::set<Address> m_tried;
};

Detection detectRaces(Stretch& stretch, Setup& setup, RaceDrafts& drafts) {
    for (LoadSieve sieve;;) {
        if (std::optional<Detection> found = tryToDetect(stretch, setup, drafts)) {
            if (sieve.sift(stretch, setup, *found)) {
                continue;
            }
            return *std::move(found);
        }
        STOPLINE_ASSERT(setup.skipsOwnStacks, "a replay that logs all accesses lacks none");
        setup.skipsOwnStacks = false;
    }
}

} // namespace

StretchResult searchRaces(Stretch& stretch, const Publish& publish, Summary& summary) {
    constexpr int kMostRounds = 4;
    Setup setup{.plan = {translation::Checks::Threads}, .skipsOwnStacks = true};
    RaceDrafts drafts(publish);
    std::vector<races::Verdict> flags;
    stretch.inquiry.activity = "checking accesses";
    Detection found = detectRaces(stretch, setup, drafts);
    for (int round = 1; !found.verdicts.flags.empty(); ++round) {
        std::ranges::move(found.verdicts.flags, std::back_inserter(flags));
        setup.flags.merge(found.verdicts.flagInstructions);
        if (found.verdicts.races.empty()) {
            break;
        }
        if (round == kMostRounds) {
            found.gaps.emplace("has further flags, which may order the reported accesses");
            break;
        }
        stretch.inquiry.activity = "checking accesses again, with flags as synchronisation";
        found = detectRaces(stretch, setup, drafts);
    }
    std::vector<races::Verdict> all = std::move(found.verdicts.races);
    std::ranges::move(flags, std::back_inserter(all));
    if (all.size() > kMostRaces) {
        std::ranges::stable_partition(
            all, [](const races::Verdict& one) { return one.pattern < Race::Pattern::EqualStores; });
        all.resize(kMostRaces);
        found.gaps.insert("has more races than the first " + std::to_string(kMostRaces));
    }
    if (!all.empty()) {
        stretch.inquiry.activity = "naming the racing variables";
        RaceReport(stretch, all, publish).run();
    }
    drafts.withdraw();
    std::ranges::copy(found.gaps, std::back_inserter(summary.gaps));
    return found.result;
}

} // namespace stopline::memory

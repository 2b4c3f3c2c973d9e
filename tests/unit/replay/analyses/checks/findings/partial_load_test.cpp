// Loads the last events of random programs as a large job does. Every answer that they decide must be that of
// the whole run.
#include "tests/unit/replay/support/simulator.h"
#include "tests/unit/tracelib/reader/excerpt_image.h"

#include "replay/analyses/checks/findings/hangs/deadlock_coverage.h"
#include "replay/analyses/checks/findings/hangs/deadlocks.h"
#include "replay/model/recording/recording.h"
#include "replay/model/summaries/alignment.h"

#include <gtest/gtest.h>

#include <set>

namespace stopline::replay::test {
namespace {

/// Counts the cases that a run of the test has compared.
struct ComparedAnswers {
    int matches = 0;
    int frontiers = 0;
    int undecidedFrontiers = 0;
    int nearestCuts = 0;
    int rollbacks = 0;
    int deadlocks = 0;
    int undecidedDeadlocks = 0;
    int withWildcards = 0;
    int withProbes = 0;
    int withOtherCommunicators = 0;
    int withOpenRequests = 0;
};

class PartialRun {
  public:
    PartialRun(std::uint64_t seed, ComparedAnswers& compared)
        : m_random(seed), m_compared(compared), m_trace(randomTrace()),
          m_whole(std::int32_t(m_trace.ranks.size())), m_part(std::int32_t(m_trace.ranks.size())) {
        m_part.setPartial(true);
        for (std::int32_t rank = 0; rank < whole().rankCount(); ++rank) {
            loadRank(RankId(rank));
        }
    }

    void compare() {
        if (!part().startsLate()) {
            return;
        }
        compareMatches();
        for (std::int32_t rank = 0; rank < whole().rankCount(); ++rank) {
            for (std::uint32_t call = 0; call < part().callCount(RankId(rank)); ++call) {
                comparePoint({.call = {RankId(rank), CallIndex(call)}, .after = chance(m_random, 50)});
            }
        }
        compareDeadlock(Evidence::Activity::InCall);
        compareDeadlock(Evidence::Activity::Stuck);
    }

  private:
    using CallAt = std::pair<std::int32_t, std::uint64_t>;

    [[nodiscard]] const Timeline& whole() const { return m_whole.timeline(); }
    [[nodiscard]] const Timeline& part() const { return m_part.timeline(); }

    Trace randomTrace() {
        const Program program = randomProgram(m_random);
        RunOptions options;
        options.seed = m_random();
        if (chance(m_random, 30)) {
            options.maxSteps = below(m_random, 400);
        }
        return run(program, options).trace;
    }

    void loadRank(RankId rank) {
        const RankTrace& own = m_trace.ranks[std::size_t(rank.value())];
        trace::testing::Mapping mapping;
        for (const trace::CommInfo& comm : own.comms) {
            mapping.recorder.addComm({.id = comm.id,
                                      .kind = comm.kind,
                                      .parent = comm.parent,
                                      .ordinal = comm.ordinal,
                                      .members = comm.members.data(),
                                      .memberCount = std::uint32_t(comm.members.size()),
                                      .remote = comm.remote.data(),
                                      .remoteCount = std::uint32_t(comm.remote.size())});
        }
        for (const TraceEvent& event : own.events) {
            mapping.recorder.append(trace::viewOf(event.details), event.time, event.pollFailures);
            if (chance(m_random, 3)) {
                mapping.recorder.flush();
            }
        }
        trace::TraceExcerpter excerpter;
        trace::testing::ExcerptImage excerpt;
        const std::uint64_t most = 2 + below(m_random, own.events.size() + 1);
        excerpt.pull(excerpter, mapping,
                     chance(m_random, 50) ? most : std::max(most, own.events.size() * 3 / 4));
        QString fault;
        (void)m_whole.feed(rank, mapping.image(), fault);
        EXPECT_EQ(fault.toStdString(), "");
        (void)m_part.feed(rank, excerpt.image, fault);
        EXPECT_EQ(fault.toStdString(), "");
        EXPECT_EQ(part().lastEvent(rank), whole().lastEvent(rank));
        if (const auto start = trace::StartState::unpack(excerpt.image.start)) {
            m_isIncomplete = m_isIncomplete || start->isIncomplete;
            m_compared.withOpenRequests += start->open.empty() ? 0 : 1;
            const auto counts = [&](auto test) { return std::ranges::any_of(start->counts, test) ? 1 : 0; };
            m_compared.withProbes += counts([](const auto& one) { return one.what == trace::Counted::Seen; });
            m_compared.withOtherCommunicators += counts([](const auto& one) { return one.comm != 0; });
            m_compared.withWildcards += part().usesAnySource() ? 1 : 0;
        }
    }

    static CallAt placeOfCall(const Timeline& timeline, const MaybeCall& call) {
        return call ? CallAt{call->rank.value(), timeline.call(*call).begin.value()} : CallAt{-1, 0};
    }

    /// Returns the messages whose send and receive are both among the last events.
    [[nodiscard]] std::multiset<std::pair<CallAt, CallAt>> loadedPairs(const Timeline& timeline) const {
        const auto isLoaded = [this](const CallAt& call) {
            return call.first >= 0 && call.second >= part().firstEvent(RankId(call.first)).value();
        };
        std::multiset<std::pair<CallAt, CallAt>> pairs;
        for (const Message& message : timeline.messages()) {
            const CallAt send = placeOfCall(timeline, message.send);
            const CallAt post = placeOfCall(timeline, message.post);
            if (isLoaded(send) && isLoaded(post)) {
                pairs.emplace(send, post);
            }
        }
        return pairs;
    }

    void compareMatches() {
        Cut end;
        for (std::int32_t rank = 0; rank < part().rankCount(); ++rank) {
            end.push_back({EventIndex(part().lastEvent(RankId(rank)).value() + 1), false});
        }
        // Otherwise, a start does not tell enough, and no other answer is decided either.
        if (part().decidesCut(end)) {
            EXPECT_FALSE(m_isIncomplete);
            EXPECT_EQ(loadedPairs(part()), loadedPairs(whole()));
            m_compared.matches += int(loadedPairs(part()).size());
        }
    }

    static void expectSameLine(const char* name, const Line& got, const Line& wanted) {
        SCOPED_TRACE(name);
        EXPECT_EQ(got.cut, wanted.cut);
        const auto reasons = [](const Line& line) {
            std::vector<std::string> texts;
            std::ranges::transform(line.obstacles, std::back_inserter(texts), &Obstacle::reason);
            return texts;
        };
        EXPECT_EQ(reasons(got), reasons(wanted));
    }

    void comparePoint(const Point& point) {
        const RankId rank = point.call.rank;
        const Point same{.call = whole().callAt(rank, part().call(point.call).begin).value(),
                         .after = point.after};
        const Line future = whole().futureFrontier(same);
        if (const auto back =
                part().decidesCut(future.cut) ? part().rollback(future.cut, rank) : std::nullopt;
            back && part().decidesCut(back->cut)) {
            expectSameLine("rollback", *back, whole().rollback(future.cut, rank).value());
            ++m_compared.rollbacks;
        }
        if (!part().decidesFrontiers(point, part().pastFrontier(point), part().futureFrontier(point))) {
            ++m_compared.undecidedFrontiers;
            return;
        }
        expectSameLine("past", part().pastFrontier(point), whole().pastFrontier(same));
        expectSameLine("future", part().futureFrontier(point), future);
        ++m_compared.frontiers;
        Alignment ofPart(part(), Moment::of(point));
        Alignment ofWhole(whole(), Moment::of(same));
        while (!ofPart.advance(Deadline::slice()) || !ofWhole.advance(Deadline::slice())) {
        }
        if (ofPart.isDecided() && part().decidesCut(ofPart.nearestCut().cut)) {
            expectSameLine("nearest", ofPart.nearestCut(), ofWhole.nearestCut());
            ++m_compared.nearestCuts;
        }
    }

    void compareDeadlock(Evidence::Activity activity) {
        const auto evidenceOfRun = [activity](const Timeline& timeline) {
            Evidence evidence(timeline);
            for (Evidence::Rank& rank : evidence.ranks) {
                rank.activity = activity;
            }
            return evidence;
        };
        const auto verdictOf = [&](const Timeline& timeline) {
            FindingList findings;
            findDeadlock(evidenceOfRun(timeline), findings);
            return findings.sorted().empty() ? std::string() : findings.sorted().front().text.toStdString();
        };
        if (!decidesDeadlock(evidenceOfRun(part()))) {
            ++m_compared.undecidedDeadlocks;
            return;
        }
        EXPECT_EQ(verdictOf(part()), verdictOf(whole()));
        m_compared.deadlocks += verdictOf(whole()).empty() ? 0 : 1;
    }

    Random m_random;
    ComparedAnswers& m_compared;
    Trace m_trace;
    Recording m_whole;
    Recording m_part;
    bool m_isIncomplete = false;
};

TEST(PartialLoad, DecidedAnswersAreThoseOfAFullLoad) {
    constexpr int kDefaultSeeds = 600;
    const int seeds = std::max(kDefaultSeeds, qEnvironmentVariableIntValue("STOPLINE_TEST_SEEDS"));
    ComparedAnswers compared;
    for (int seed = 1; seed <= seeds && !testing::Test::HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        PartialRun(std::uint64_t(seed), compared).compare();
    }
    constexpr int kFewest = 20;
    for (const auto& [name, count] : std::initializer_list<std::pair<const char*, int>>{
             {"matches", compared.matches},
             {"frontiers", compared.frontiers},
             {"undecidedFrontiers", compared.undecidedFrontiers},
             {"nearestCuts", compared.nearestCuts},
             {"rollbacks", compared.rollbacks},
             {"deadlocks", compared.deadlocks},
             {"undecidedDeadlocks", compared.undecidedDeadlocks},
             {"withWildcards", compared.withWildcards},
             {"withProbes", compared.withProbes},
             {"withOtherCommunicators", compared.withOtherCommunicators},
             {"withOpenRequests", compared.withOpenRequests}}) {
        RecordProperty(name, count);
        EXPECT_GE(count, kFewest) << name;
    }
}

} // namespace
} // namespace stopline::replay::test

#include "replay/analyses/checks/findings/analysis.h"
#include "replay/analyses/checks/findings/hangs/deadlocks.h"
#include "replay/analyses/checks/findings/messages/mismatches.h"
#include "replay/analyses/checks/findings/suppressions.h"
#include "replay/analyses/checks/report/report.h"
#include "tests/unit/replay/model/timeline/wait_texts.h"
#include "tests/unit/replay/support/simulator.h"
#include "tracelib/format/logs/region.h"
#include "tracelib/format/logs/values.h"

#include <QStringEncoder>
#include <QTemporaryDir>
#include <gtest/gtest.h>

namespace stopline::replay {
namespace {

using namespace test;
using namespace Qt::StringLiterals;
using Activity = Evidence::Activity;

Evidence evidenceWith(const Timeline& timeline, Activity activity, const QByteArray& values = {}) {
    Evidence evidence(timeline);
    std::ranges::fill(evidence.ranks, Evidence::Rank{activity, values});
    return evidence;
}

std::vector<Finding> analysed(Evidence evidence) {
    FindingAnalysis analysis(std::move(evidence));
    EXPECT_TRUE(analysis.advance(std::chrono::seconds(60)));
    return analysis.findings();
}

Texts findingTexts(const test::Job& job, Activity activity = Activity::InCall) {
    const Timeline timeline = job.timeline();
    Texts texts;
    for (const Finding& finding : analysed(evidenceWith(timeline, activity))) {
        texts.push_back(finding.text.toStdString());
    }
    return texts;
}

TEST(Findings, DeadlockNamesRanksOutsideTheCycle) {
    test::Job job(4);
    blockedSend(job, 0, 1);
    blockedSend(job, 1, 0);
    job[2].recv(0, 5);
    job[2].unfinished();
    EXPECT_EQ(findingTexts(job), Texts{"Deadlock: ranks 0,1 wait in MPI_Send (1048576 bytes) for each other; "
                                       "rank 2 waits in MPI_Recv for rank 0."});
    EXPECT_EQ(findingTexts(job, Activity::Free), Texts{});
}

TEST(Findings, WildcardWaitsForAFreeRank) {
    test::Job job(3);
    blockedRecv(job, 0, kAnySource);
    blockedRecv(job, 1, 0);
    EXPECT_EQ(findingTexts(job, Activity::Stuck), Texts{});
}

TEST(Findings, RanksInOneCollectiveShareTheirWait) {
    test::Job job(9);
    for (std::size_t rank = 0; rank < 4; ++rank) {
        blockedBarrier(job, rank);
    }
    blockedRecv(job, 4, 0);
    for (std::int32_t rank = 5; rank < 8; ++rank) { // a chain that ends at a free rank
        blockedRecv(job, std::size_t(rank), rank + 1);
    }
    EXPECT_EQ(
        findingTexts(job),
        Texts{
            "Deadlock: rank 4 waits in MPI_Recv for rank 0; ranks 0-3 wait in MPI_Barrier (entered by 4 of 9 "
            "ranks) for rank 4; rank 4 is the odd one out."});
    const Timeline timeline = job.timeline();
    DeadlockSearch search(timeline, {std::vector(9, Activity::InCall)});
    EXPECT_EQ(search.unmet(RankId(0)).at(0).list(), search.unmet(RankId(3)).at(0).list());
    std::vector<std::vector<std::int32_t>> awaited;
    std::ranges::transform(timeline.waits({RankId(0), CallIndex(timeline.callCount(RankId(0)) - 1)}),
                           std::back_inserter(awaited), &WaitClause::ranks);
    EXPECT_EQ(awaited, (decltype(awaited){{4}, {5}, {6}, {7}, {8}}));
}

TEST(Findings, AnOpenWildcardReceiveTakesOneMessage) {
    for (const bool taken : {false, true}) {
        test::Job job(2);
        job[1].irecv(kAnySource);
        blockedBarrier(job, 1);
        if (taken) {
            job[0].send(1);
        }
        blockedSend(job, 0, 1);
        EXPECT_EQ(findingTexts(job, Activity::Stuck).size(), taken ? 1U : 0U);
    }
}

TEST(Findings, SmallSendsDeadlockOnlyIfTheyStay) {
    test::Job job(2);
    blockedSend(job, 0, 1, 8);
    blockedSend(job, 1, 0, 8);
    EXPECT_EQ(findingTexts(job), Texts{});
    EXPECT_EQ(findingTexts(job, Activity::Stuck),
              Texts{"Deadlock: ranks 0,1 wait in MPI_Send (8 bytes) for each other."});
}

TEST(Findings, NearMatchInThePeer) {
    for (const bool wrongDestination : {true, false}) {
        test::Job job(3);
        wrongDestination ? job[0].send(2) : job[2].send(1);
        blockedRecv(job, 1, 0);
        blockedBarrier(job, 0);
        blockedBarrier(job, 2);
        EXPECT_EQ(findingTexts(job).at(1),
                  wrongDestination ? "Rank 1 waits for a message that rank 0 sent to rank 2 instead."
                                   : "Rank 1 waits for rank 0, but the pending message is from rank 2.");
    }
}

TEST(Findings, NearMatchPrefersTheMessageThatFits) {
    test::Job job(2);
    job[0].send(1, 99, 4);
    job[0].send(1, 3, 64);
    blockedRecv(job, 1, 0);
    blockedBarrier(job, 0);
    EXPECT_EQ(findingTexts(job).at(1),
              "Rank 1 waits for tag 0, but the pending message from rank 0 has tag 3.");
}

TEST(Findings, NearMatchInTheCommunicator) {
    test::Job job(2);
    CommInfo copy = worldComm(2);
    copy.id = 77;
    copy.kind = trace::CommKind::Dup;
    job[0].send(1, 0, 8, job[0].construct(FunctionId::Comm_dup, copy));
    job[1].construct(FunctionId::Comm_dup, copy);
    blockedRecv(job, 1, 0);
    blockedBarrier(job, 0);
    EXPECT_EQ(
        findingTexts(job).at(1),
        "Rank 1 receives on MPI_COMM_WORLD, but the pending message from rank 0 is on communicator 2 (dup).");
}

TEST(Findings, SendAcrossABarrierNeedsBuffering) {
    for (const FunctionId mode : {FunctionId::Send, FunctionId::Bsend}) {
        test::Job job(2);
        job[0].send(1, 0, 8, kWorld, mode);
        job[0].collective(FunctionId::Barrier);
        job[1].collective(FunctionId::Barrier);
        job[1].recv(0);
        EXPECT_EQ(findingTexts(job),
                  mode == FunctionId::Bsend
                      ? Texts{}
                      : Texts{"Only buffering prevents a deadlock: rank 0 would wait in MPI_Send for rank 1; "
                              "rank 1 would wait in MPI_Barrier for rank 0."});
    }
}

/// Without buffering, rank 0 would simply get the two messages in the other order.
TEST(Findings, AnotherWildcardMatchBreaksTheCycle) {
    test::Job job(3);
    job[1].send(0);
    job[1].send(2);
    job[2].recv(1);
    job[2].send(0);
    job[0].recv(kAnySource, 0, {2, 0});
    job[0].recv(kAnySource, 0, {1, 0});
    EXPECT_EQ(findingTexts(job), Texts{});
}

TEST(Findings, CollectiveSizesRootsAndAbsence) {
    test::Job sizes(2);
    test::Job roots(3);
    test::Job absence(2);
    sizes[0].collective(FunctionId::Allreduce, kNoPeer, kWorld, 8);
    sizes[1].collective(FunctionId::Allreduce, kNoPeer, kWorld, 16);
    for (std::size_t rank = 0; rank < 3; ++rank) {
        roots[rank].collective(FunctionId::Reduce, rank == 2 ? 1 : 0);
    }
    absence[1].collective(FunctionId::Reduce, 0);
    absence[0].finalize();
    absence[1].finalize();
    EXPECT_EQ(findingTexts(sizes),
              Texts{"In MPI_Allreduce, rank 1 sends 16 bytes per rank, but rank 0 sends 8."});
    EXPECT_EQ(findingTexts(roots), Texts{"The root of MPI_Reduce differs: 1 on rank 2, 0 on ranks 0,1."});
    EXPECT_EQ(findingTexts(absence), Texts{"Rank 0 reached MPI_Finalize without joining this MPI_Reduce."});
}

TEST(Findings, RanksCalledDeadlockedNeverMoveAgain) {
    int deadlocks = 0;
    for (std::uint64_t seed = 0; seed < 3000; ++seed) {
        Random random(seed);
        const Program program = randomProgram(random);
        RunOptions options;
        options.seed = seed;
        const Outcome whole = run(program, options);
        options.maxSteps = below(random, 600);
        const Outcome part = run(program, options);
        const Timeline timeline = load(part.trace);
        FindingList unused;
        for (const RankId rank : findDeadlock(evidenceWith(timeline, Activity::InCall), unused).ranks) {
            const auto i = std::size_t(rank.value());
            ++deadlocks;
            EXPECT_EQ(whole.trace.ranks[i].events.size(), part.trace.ranks[i].events.size())
                << "seed " << seed << " rank " << i;
        }
    }
    EXPECT_GT(deadlocks, 20);
}

TEST(Findings, TypeSignaturesAgreeWithTheirExpansion) {
    const auto index = [](std::string_view name) {
        return std::uint8_t(std::ranges::find(trace::basicTypes(), name, &trace::BasicType::name) -
                            trace::basicTypes().begin());
    };
    const std::array types{index("MPI_INT"), index("MPI_FLOAT")};
    Random random(1); // NOLINT(bugprone-random-generator-seed)
    const auto make = [&](std::vector<int>& elements) {
        trace::TypeSignature signature;
        signature.length = std::uint8_t(1 + below(random, 4));
        for (std::size_t i = 0; elements.size() < 100; ++i) {
            auto& part = signature.runs[i % signature.length];
            if (i < signature.length) {
                part = {types[i % 2], 4, std::uint32_t(1 + below(random, 2))};
            }
            elements.insert(elements.end(), part.count, part.type);
        }
        return signature;
    };
    for (int round = 0; round < 5000; ++round) {
        std::vector<int> sent;
        std::vector<int> received;
        const trace::TypeSignature one = make(sent);
        const trace::TypeSignature other = make(received);
        const std::size_t count = below(random, 100);
        ASSERT_EQ(!typeDifference(one, other, 4 * count),
                  std::equal(sent.data(), sent.data() + count, received.data()))
            << round;
    }
}

TEST(Findings, RegionsOverlapIfTheyShareAByte) {
    Random random(2); // NOLINT(bugprone-random-generator-seed)
    const auto make = [&](std::set<std::int64_t>& bytes) {
        const auto upTo = [&](std::size_t limit) { return std::int64_t(below(random, limit)); };
        const trace::Region region{upTo(30), 1 + upTo(3), 1 + upTo(6), upTo(12)};
        for (std::int64_t i = 0; i < region.count * region.bytes; ++i) {
            bytes.insert(region.block(i / region.bytes) + i % region.bytes);
        }
        return region;
    };
    for (int round = 0; round < 5000; ++round) {
        std::set<std::int64_t> first;
        std::set<std::int64_t> second;
        const trace::Region one = make(first);
        const trace::Region other = make(second);
        ASSERT_EQ(one.overlaps(other), std::ranges::find_first_of(first, second) != first.end()) << round;
    }
}

TEST(Findings, ListsOfRegionsOverlapIfAnyTwoDo) {
    Random random(4); // NOLINT(bugprone-random-generator-seed)
    const auto make = [&](std::multiset<std::int64_t>& bytes) {
        const auto upTo = [&](std::size_t limit) { return std::int64_t(below(random, limit)); };
        std::vector<trace::Region> regions(1 + below(random, 4));
        for (trace::Region& region : regions) {
            region = {upTo(400), 1 + upTo(3), 1 + upTo(50), upTo(40)};
            for (std::int64_t i = 0; i < region.count * region.bytes; ++i) {
                bytes.insert(region.block(i / region.bytes) + i % region.bytes);
            }
        }
        std::ranges::sort(regions, {}, &trace::Region::begin);
        return regions;
    };
    for (int round = 0; round < 2000; ++round) {
        std::multiset<std::int64_t> first;
        std::multiset<std::int64_t> second;
        const std::vector<trace::Region> one = make(first);
        const std::vector<trace::Region> other = make(second);
        ASSERT_EQ(regionsOverlap(one), std::ranges::adjacent_find(first) != first.end()) << round;
        ASSERT_EQ(regionsOverlap(one, other),
                  std::ranges::any_of(first, [&](auto byte) { return second.contains(byte); }))
            << round;
    }
}

TEST(Findings, TheUsersFrameLiesAboveLibrariesAndRuntimes) {
    const auto frame = [](const QString& module, const QString& function, const QString& file = {}) {
        return FindingSource{file, file.isEmpty() ? 0 : 5, function, false, module, CodeAddress(1)};
    };
    const UserStack stack =
        userStackOf({frame(u"/opt/mpi/lib/libmpi.so.40"_s, u"PMPI_Send"_s),
                     frame(u"/usr/lib/libsolver.so.1"_s, u"solve"_s),
                     frame(u"/home/me/app"_s, u"std::invoke"_s, u"/usr/include/c++/12/functional"_s),
                     frame(u"/home/me/app"_s, u"main"_s, u"/home/me/app.cpp"_s),
                     frame(u"/usr/lib/libc.so.6"_s, u"start"_s), frame(u"/home/me/app"_s, u"_start"_s)},
                    {});
    EXPECT_EQ(stackLines(stack.frames, false).join(u'|').toStdString(),
              "#0 solve in libsolver.so.1|#1 std::invoke at functional:5|#2 main at app.cpp:5");
    EXPECT_EQ(stack.place.function.toStdString(), "main");
    EXPECT_EQ(stack.library.toStdString(), "libsolver.so.1");
    EXPECT_EQ(stack.entered.toStdString(), "MPI_Send");
}

TEST(Findings, MisuseIsANoteOnlyIfLibrariesMakeAllItsCalls) {
    FindingSide inLibrary;
    inLibrary.library = u"libblacs.so"_s;
    const auto levelOf = [](FindingKind kind, const std::vector<FindingSide>& sides) {
        FindingList list;
        list.add(kind, {}, sides);
        return list.sorted().front().level;
    };
    EXPECT_EQ(levelOf(FindingKind::BufferOverlap, {inLibrary, inLibrary}), FindingLevel::Note);
    EXPECT_EQ(levelOf(FindingKind::BufferOverlap, {inLibrary, {}}), FindingLevel::Error);
    EXPECT_EQ(levelOf(FindingKind::Deadlock, {inLibrary}), FindingLevel::Error);
}

TEST(Findings, MutatedCheckLogsGiveWellFormedFindings) {
    std::size_t reported = 0;
    for (std::uint64_t seed = 0; seed < 100; ++seed) {
        Random random(seed);
        QByteArray values;
        trace::ValueWriter writer;
        for (int i = 0; i < 40; ++i) {
            trace::CheckRecord record;
            record.kind =
                trace::CheckRecord::Kind(below(random, std::size_t(trace::CheckRecord::Kind::Count)));
            record.problem = trace::RankProblem(below(random, std::size_t(trace::RankProblem::Count)));
            record.call = {below(random, 30), 0, 1, true};
            record.sent = record.received = {1, false, {{6, 4, 1}}};
            record.call.stack = std::uint32_t(below(random, 4));
            record.count = below(random, 4);
            record.text = "<script>";
            std::array<std::byte, 200> bytes{};
            std::array<std::byte, 250> item{};
            const std::size_t size = trace::encodeCheckRecord(record, bytes);
            bytes.at(below(random, size)) = std::byte(random());
            values += QByteArrayView(item).first(qsizetype(
                writer.put(item.data(), trace::ValueKind::Check, 0, std::int64_t(size), bytes.data())));
        }
        const Timeline timeline = load(run(randomProgram(random), RunOptions()).trace);
        CheckReport report;
        report.timeline = &timeline;
        report.findings = analysed(evidenceWith(timeline, Activity::Stuck, values));
        reported += report.findings.size();
        ASSERT_FALSE(htmlReport(report).contains("<script")) << seed;
    }
    EXPECT_GT(reported, 100U);
}

std::vector<Finding> leakAt(const QString& file) {
    FindingSide side;
    side.source = {file, 12, u"Grid::exchange"_s};
    return {FindingList().add(FindingKind::RequestLeak, {}, {side})};
}

TEST(Suppressions, MatchIdAndPlace) {
    for (const auto& [rule, matches] : std::map<QString, std::size_t>{{u"request-leak"_s, 1},
                                                                      {u"*-leak halo.c"_s, 1},
                                                                      {u"*:lib/halo.c:12"_s, 1},
                                                                      {u"* Grid::*"_s, 1},
                                                                      {u"* /src/*"_s, 1},
                                                                      {u"deadlock"_s, 0},
                                                                      {u"* alo.c"_s, 0},
                                                                      {u"* halo.c:1"_s, 0}}) {
        Suppressions suppressions;
        std::vector<Finding> findings = leakAt(u"/src/lib/halo.c"_s);
        EXPECT_EQ(suppressions.add(rule).toStdString(), "");
        EXPECT_EQ(suppressions.apply(findings).size(), matches) << rule.toStdString();
    }
}

TEST(Suppressions, FilesAsPeopleWriteThem) {
    const QTemporaryDir folder;
    const QString rules = u"# known\nnan\nrequest-leak halo.c\n"_s;
    for (const QByteArray& text :
         {QByteArray("nan\rrequest-leak halo.c\r"), QByteArray("\xef\xbb\xbfrequest-leak halo.c\r\n"),
          QByteArray("request-leak halo.c:12\t# harmless"), QByteArray("request-leak # everywhere\n"),
          QByteArray("request-leak ./lib/halo.c"), QByteArray("request-leak ../lib/./halo.c"),
          QByteArray("request-leak \"lib/\""), QByteArray("request-leak\xc2\xa0halo.c"),
          QByteArray(QStringEncoder(QStringEncoder::Utf16LE, QStringEncoder::Flag::WriteBom)(rules))}) {
        QFile file(folder.filePath(Suppressions::kDefaultFile.toString()));
        ASSERT_TRUE(file.open(QIODevice::WriteOnly) && file.write(text) > 0 && file.flush());
        ASSERT_EQ(Suppressions::save(folder.path(), u"* other.c"_s).toStdString(), "");
        Suppressions suppressions;
        std::vector<Finding> findings{leakAt(u"/src/lib/halo.c"_s)[0], leakAt(u"/src/other.c"_s)[0]};
        EXPECT_EQ(suppressions.loadDefault(folder.path()).toStdString(), "");
        EXPECT_EQ(suppressions.apply(findings).size(), 2U) << text.toStdString();
    }
}

TEST(Suppressions, TheRuleForAFindingMatchesWhateverItsFileIsCalled) {
    const QString letters = u"a *?[]\\:#%1\n-é"_s;
    Random random(3); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 2000; ++round) {
        QString name = u"/src/x"_s;
        while (chance(random, 85)) {
            name += letters[qsizetype(below(random, std::size_t(letters.size())))];
        }
        Suppressions suppressions;
        std::vector<Finding> findings = leakAt(name);
        ASSERT_FALSE(suppressions.add(name).isEmpty());
        ASSERT_TRUE(suppressions.add(Suppressions::ruleFor(findings.front())).isEmpty());
        ASSERT_EQ(suppressions.apply(findings).size(), 1U) << name.toStdString();
    }
}

} // namespace
} // namespace stopline::replay

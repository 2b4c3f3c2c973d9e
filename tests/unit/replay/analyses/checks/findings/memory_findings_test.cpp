#include "replay/analyses/checks/findings/memory/memory_findings.h"
#include "replay/analyses/checks/findings/memory/memory_place.h"
#include "tests/unit/replay/support/script.h"
#include "tests/unit/replay/support/simulator.h"

#include <gtest/gtest.h>

#include <random>

#include <csignal>

namespace stopline::replay {
namespace {

using namespace Qt::StringLiterals;

/// An address below 1000 is that line of app.c, and any other is in libc's memmove.
class MemoryFindings : public testing::Test {
  protected:
    using Problem = memory::Problem;
    using Lines = std::vector<std::string>;

    static RankMemory searched(int rank, std::vector<Problem> problems) {
        return {RankId(rank), std::move(problems), memory::Summary{0, 10, true, {}}};
    }

    static Problem overrun(memory::Address line, std::int64_t offset, bool writes) {
        return {.access = {line}, .writes = writes, .bytes = 8, .offset = offset, .block = {80, "row", {5}}};
    }

    /// Each iteration has 4 events and leaks one block. The samples lie anywhere in them.
    static RankMemory growing(int rank, std::uint64_t bytes, std::uint64_t iterations = 200) {
        Problem problem{.kind = Problem::Kind::Growth, .block = {0, "", {7, 30}}};
        for (std::uint64_t i = 0; i < 32; ++i) {
            const std::uint64_t event = 3 + i * (4 * iterations - 5) / 31;
            problem.samples.push_back({event, (event + 1) / 4 * bytes, (event + 1) / 4});
        }
        RankMemory result = searched(rank, {problem});
        result.loop = {3, 4 * iterations - 1, iterations};
        return result;
    }

    Lines lines(const std::vector<RankMemory>& ranks) {
        Evidence evidence(m_timeline);
        evidence.moduleAt = [](RankId, CodeAddress site) {
            return site.value() < 1000 ? u"/home/app"_s : u"/usr/lib/libc.so.6"_s;
        };
        evidence.framesAt = [](RankId, CodeAddress site) {
            if (site.value() < 1000) {
                return CallStack{{u"/home/app.c"_s, int(site.value()), u"step"_s}};
            }
            return CallStack{{{}, 0, u"__memmove_avx_unaligned_erms"_s}};
        };
        findings = memoryFindings(evidence, ranks);
        Lines all;
        for (const QString& line : findingLines(findings, false)) {
            if (!line.startsWith(u' ')) {
                all.push_back(line.toStdString());
            }
        }
        return all;
    }

    std::vector<Finding> findings;

  private:
    Timeline m_timeline = test::Job(4).timeline();
};

TEST_F(MemoryFindings, RanksAndInstructionsOfALineMerge) {
    Problem write = overrun(9, 96, true);
    write.sighting = "here";
    EXPECT_EQ(
        lines({searched(0, {}), searched(1, {overrun(9, 80, false), write, overrun(9, 104, true)}),
               searched(2, {overrun(9, 80, true)})}),
        (Lines{
            "app.c:9: error: Rank 1 writes outside `row` (80 bytes): at offset 96, 16 bytes after its end. "
            "(ranks 1,2) [heap-overrun]",
            "app.c:5: note: rank 1: allocation of 80 bytes"}));
    EXPECT_EQ(findings.at(0).sides.at(0).sighting, "here");
}

TEST_F(MemoryFindings, OldBlockAndLibraryFunction) {
    const Problem problem{.access = {2000, 9}, .inWorker = true, .offset = -1, .block = {88}};
    EXPECT_EQ(
        lines({searched(0, {problem})}),
        Lines{"app.c:9: error: A thread of rank 0 reads outside a block of at most 88 bytes in memmove: at "
              "offset -1, 1 byte before its start. (rank 0) [heap-overrun]"});
}

TEST_F(MemoryFindings, WrongReleases) {
    const memory::Block block{16, "", {5}, {6}};
    EXPECT_EQ(lines({searched(0, {{.kind = Problem::Kind::InvalidFree, .access = {9}},
                                  {.kind = Problem::Kind::DoubleFree, .access = {8}, .block = block}})}),
              (Lines{"app.c:8: error: Rank 0 frees a block of 16 bytes a second time. (rank 0) [double-free]",
                     "app.c:6: note: rank 0: first release", "app.c:5: note: rank 0: allocation of 16 bytes",
                     "app.c:9: error: Rank 0 frees an address outside the heap. (rank 0) [invalid-free]"}));
}

TEST_F(MemoryFindings, UnsetVariableWithoutItsFirstUse) {
    Problem problem{.kind = Problem::Kind::UnsetStack, .element = "sum[1]", .file = "app.c", .line = 3};
    problem.effect = {memory::Effect::Kind::Output, 0, {12}};
    Problem other = problem;
    other.element = "sum[2]";
    other.effect.stack = {14};
    EXPECT_EQ(
        lines({searched(0, {problem}), searched(1, {other})}),
        (Lines{"app.c:3: error: Rank 0 uses `sum[1]`, which was never set, and that changes the output. "
               "(ranks 0,1) [uninitialised-value]",
               "app.c:12: note: rank 0: the value changes the output"}));
}

TEST_F(MemoryFindings, GrowthIsExactAndNamesOutliers) {
    const std::string start = "app.c:7: warning: The memory that rank ";
    EXPECT_EQ(lines({growing(0, 1000), growing(1, 1000)}),
              Lines{start +
                    "0 allocates here grows by 1000 B per iteration, to 194 KiB in 199 blocks. (ranks 0,1) "
                    "[memory-growth]"});
    EXPECT_EQ(lines({growing(0, 1024), growing(1, 4096), growing(2, 1024)}),
              Lines{start +
                    "1 allocates here grows by 4 KiB per iteration, to 796 KiB in 199 blocks. Rank 1 stands "
                    "out: the median of all ranks is 1 KiB. (ranks 0-2) [memory-growth]"});
    RankMemory withoutLoop = growing(1, 2048);
    withoutLoop.loop.reset();
    EXPECT_EQ(lines({searched(0, {}), withoutLoop}),
              Lines{start +
                    "1 allocates here grows by 1020 B per MPI call, to 398 KiB in 199 blocks. Rank 1 stands "
                    "out: at least half of the ranks have no such growth. (rank 1) [memory-growth]"});
}

TEST_F(MemoryFindings, TriflesAreNoGrowth) {
    EXPECT_EQ(lines({growing(0, 8, 10'000), growing(1, 1000, 20)}), Lines{});
    EXPECT_EQ(lines({growing(0, 8, 200'000)}).size(), 1U);
}

TEST_F(MemoryFindings, EveryUnsearchedPartIsNamed) {
    std::vector ranks{searched(0, {}), searched(1, {}), searched(2, {}), RankMemory{RankId(3)}};
    ranks[1].summary = {0, 7, false, {}};
    ranks[2].summary = {0, 9, false, {}};
    const std::string start = "stopline: note: The memory search is incomplete: rank ";
    EXPECT_EQ(lines(ranks), (Lines{start + "1 was searched only up to event 7. (ranks 1,2) [incomplete]",
                                   start + "3 was not searched to its end. (rank 3) [incomplete]"}));
    EXPECT_EQ(
        memoryCoverageText(ranks).toStdString(),
        "the memory search has covered the whole history of rank 0, and a part of the history of ranks 1,2, "
        "and nothing of rank 3");
}

TEST_F(MemoryFindings, CoverageAdmitsTheGapsOfAWholeHistory) {
    std::vector ranks{searched(0, {}), searched(1, {})};
    EXPECT_EQ(memoryCoverageText(ranks).toStdString(),
              "the memory search has covered the whole history of ranks 0,1");
    ranks[1].summary = {0, 9, true, {"was not searched for unset values"}};
    EXPECT_EQ(memoryCoverageText(ranks).toStdString(),
              "the memory search has covered the whole history of ranks 0,1 (but its checks of rank 1 are "
              "incomplete, as noted)");
}

TEST(MemoryOffer, OnlyForCrashesThatMemoryErrorsCause) {
    const auto offers = [](int signal, bool isDeliberate) {
        Finding crash = FindingList().add(FindingKind::Crash, u"A crash."_s, {});
        crash.signal = signal;
        crash.isDeliberate = isDeliberate;
        return unexplainedCrash({crash}) != nullptr;
    };
    EXPECT_TRUE(offers(SIGSEGV, false));
    EXPECT_TRUE(offers(SIGABRT, abortsOnPurpose(u"free"_s)));
    EXPECT_FALSE(offers(SIGABRT, abortsOnPurpose(u"assert_fail"_s)));
    EXPECT_FALSE(offers(SIGABRT, true));
    EXPECT_FALSE(offers(SIGFPE, false));
}

const std::pair<const char*, const char*> kAllocatingLines[] = {
    {"  double *row = (double*) malloc(n * sizeof *row); // x = new", "row"},
    {"if (!(grid->cells[i] = calloc(n, 8)))", "grid->cells[i]"},
    {"  *out = xmalloc(n);", "*out"},
    {"auto* p = static_cast<T*>(std::malloc(n));", "p"},
    {"Diffusion *diffusion = new Diffusion(argc > 1);", "diffusion"},
    {"m_mesh = std::make_unique<Mesh>(n);", "m_mesh"},
    {"std::vector<std::pair<int, int>> faces(6);", "faces"},
    {"domain.x.resize(n);", "domain.x"},
    {"posix_memalign((void**)&a, 64, n);", "a"},
    {"  ALLOCATE(grid(k)%u(0:n(1), m), STAT=err) ! allocate(b(2))", "grid(k)%u"},
    {"if (first) allocate(node)", "node"},
    {"allocate(a(n), b(n))", ""},
    {"allocate(a(n), &", ""},
    {"deallocate(a)", ""},
    {"a = malloc(1); b = malloc(2);", ""},
    {"size = newSize;", ""},
    {"list(3)->next = malloc(8);", ""},
    {"return malloc(n);", ""}};

TEST(AllocatedVariable, OnlyPlainOnes) {
    for (const auto& [line, name] : kAllocatingLines) {
        EXPECT_EQ(allocatedVariable(QString::fromLatin1(line)).toStdString(), name) << line;
    }
}

TEST(AllocatedVariable, DamagedLinesGiveOnlyTheirOwnText) {
    std::mt19937 random(1); // NOLINT(bugprone-random-generator-seed): repeatable
    for (int round = 0; round < 5000; ++round) {
        std::string line = kAllocatingLines[random() % std::size(kAllocatingLines)].first;
        for (auto edits = random() % 4; edits > 0; --edits) {
            const std::string_view pieces = "()[]<>=,;%.a1 \xff";
            line.insert(random() % line.size(), 1 + random() % 40, pieces[random() % pieces.size()]);
        }
        const QString text = QString::fromLatin1(line.c_str());
        EXPECT_TRUE(text.contains(allocatedVariable(text).remove(u'*'))) << line;
    }
}

} // namespace
} // namespace stopline::replay

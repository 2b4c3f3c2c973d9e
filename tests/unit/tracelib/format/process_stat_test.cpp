#include "tracelib/format/process_stat.h"

#include <gtest/gtest.h>

#include <random>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <vector>

namespace stopline::trace {
namespace {

std::string awkwardStatText(std::mt19937_64& random, std::size_t longest) {
    constexpr std::string_view kLetters = "()  \n-19SZ\xff";
    std::string text(random() % (longest + 1), ' ');
    std::ranges::generate(text, [&] { return kLetters[random() % kLetters.size()]; });
    return text;
}

TEST(ProcessStat, FollowsAChildWithAnAwkwardName) {
    const pid_t child = ::fork();
    if (child == 0) {
        ::prctl(PR_SET_NAME, "a) S 1\n(b) ");
        ::_exit(7);
    }
    ASSERT_GT(child, 0);
    siginfo_t info{};
    ASSERT_EQ(::waitid(P_PID, id_t(child), &info, WEXITED | WNOWAIT), 0);
    const ProcessStat zombie = statOfProcess(child);
    EXPECT_EQ(zombie.name(), "a) S 1\n(b) ");
    EXPECT_EQ(zombie.state(), 'Z');
    EXPECT_EQ(zombie.parent(), ::getpid());
    EXPECT_EQ(zombie.find(StatField::ExitStatus), 7U << 8);

    ASSERT_EQ(::waitpid(child, nullptr, 0), child);
    const ProcessStat gone = statOfProcess(child);
    EXPECT_FALSE(gone.exists());
    EXPECT_TRUE(gone.hasEnded());
    EXPECT_EQ(gone.parent(), 0);
}

TEST(ProcessStat, ReadsThisThread) {
    const ProcessStat own = statOfThread(::getpid());
    EXPECT_EQ(own.state(), 'R');
    EXPECT_FALSE(own.hasEnded());
    EXPECT_EQ(own.find(StatField::ArgumentsBegin), reinterpret_cast<std::uintptr_t>(program_invocation_name));
}

TEST(ProcessStat, RejectsWhatIsNoUnsignedNumber) {
    for (const std::string word : {"-1", "1x", "", "18446744073709551616"}) {
        EXPECT_EQ(ProcessStat("1 (a) S " + word + " 5\n").find(StatField::Parent), std::nullopt) << word;
    }
}

TEST(ProcessStat, FindsExactlyTheCompleteFieldsAfterAnyName) {
    std::mt19937_64 random(1); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 2000; ++round) {
        const std::string name = awkwardStatText(random, 15);
        std::string text = "12 (" + name + ") t ";
        const int wanted = 4 + int(random() % 49);
        const std::uint64_t value = random() >> (round % 64);
        std::size_t needed = 0;
        for (int field = 4; field <= 52; ++field) {
            text += std::to_string(field == wanted ? value : random());
            text += field < 52 ? ' ' : '\n';
            needed = field == wanted ? text.size() : needed;
        }
        const ProcessStatView whole(text);
        ASSERT_EQ(whole.name(), name);
        ASSERT_EQ(whole.state(), 't');
        ASSERT_EQ(whole.find(StatField(wanted)), value);
        ASSERT_EQ(ProcessStat(text.substr(0, needed)).find(StatField(wanted)), value);
        ASSERT_EQ(ProcessStat(text.substr(0, needed - 1)).find(StatField(wanted)), std::nullopt);
    }
}

TEST(ProcessStat, InventsNothingInRandomText) {
    std::mt19937_64 random(2); // NOLINT(bugprone-random-generator-seed)
    for (int round = 0; round < 20000; ++round) {
        const std::string text = awkwardStatText(random, 30);
        const std::vector<char> unterminated(text.begin(), text.end());
        const ProcessStatView parsed({unterminated.data(), unterminated.size()});
        ASSERT_NE(text.find(parsed.name()), std::string::npos);
        ASSERT_EQ(text.find(parsed.state()) != std::string::npos, parsed.exists());
        if (const auto parent = parsed.find(StatField::Parent)) {
            ASSERT_NE(text.find(std::to_string(*parent), text.rfind(')')), std::string::npos);
        }
    }
}

} // namespace
} // namespace stopline::trace

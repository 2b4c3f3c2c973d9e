// The seeker's searches on fake_rank.cpp, under real ptrace.
#undef slots // the precompiled header has Qt, and DataControl has a member of this name

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/shared_block.h"
#include "gdbmi/base/process/traced_thread.h"
#include "replay/seeker/mechanisms/probe/trace_errors.h"
#include "replay/seeker/mechanisms/search/stops/reverse_stepper.h"
#include "replay/seeker/questions/origins/origin_search.h"
#include "tests/unit/replay/seeker/search/fake_rank.h"

#include <gtest/gtest.h>

#include <csignal>
#include <fcntl.h>
#include <fstream>
#include <spawn.h>
#include <sys/wait.h>
#include <thread>

namespace stopline::seek {
namespace {

constexpr long kSumOfSquares = 200 * 201 * 401 / 6;

/// The comment on a line of the fake rank.
std::string markerOf(int line) {
    std::ifstream source(FAKE_RANK_SOURCE);
    std::string text;
    for (int i = 0; i < line; ++i) {
        std::getline(source, text);
    }
    return text.substr(text.rfind(' ') + 1);
}

std::string markerOf(const Found& found) {
    return markerOf(spotOf(found).line);
}

template <typename Action>
std::string errorOf(Action action) {
    try {
        std::ignore = action();
    } catch (const SearchError& error) {
        return error.what();
    }
    return {};
}

class SeekerSearch : public testing::Test {
  protected:
    void SetUp() override {
        std::string program = FAKE_RANK;
        std::string descriptor = std::to_string(m_control.descriptor());
        const std::array<char*, 3> arguments{program.data(), descriptor.data(), nullptr};
        ::fcntl(m_control.descriptor(), F_SETFD, 0);
        ASSERT_EQ(::posix_spawn(&m_rank, program.c_str(), nullptr, nullptr, arguments.data(), environ), 0);
        const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
        while (m_control->slots[0].state.load() != trace::CheckpointSlot::State::Ready) {
            ASSERT_LT(std::chrono::steady_clock::now(), deadline);
            std::this_thread::sleep_for(std::chrono::milliseconds(1));
        }
        m_replays.refresh();
        m_image.map(m_rank);
        m_image.readLines(m_rank, {}, m_inquiry.tick);
    }
    void TearDown() override {
        if (m_rank > 0) {
            ::kill(m_rank, SIGKILL);
            ::waitpid(m_rank, nullptr, 0);
        }
    }

    [[nodiscard]] Address addressOf(std::size_t member) const { return m_control->jobKey + member; }
    [[nodiscard]] long sumAt(const Mark& moment) {
        return static_cast<long>(
            m_replays.reach(moment)->memory().word(addressOf(offsetof(FakeValues, sum))));
    }
    /// The first statement of a line.
    [[nodiscard]] Trigger codeOf(const std::string& marker) const {
        const auto found = std::ranges::find_if(m_image.statements(), [&](Address address) {
            return markerOf(m_image.functionAt(address)->rowAt(address).line) == marker;
        });
        return Trigger::code(found != m_image.statements().end() ? *found : 0);
    }
    /// Kind and line of each link.
    std::vector<std::pair<Link::Kind, std::string>> originOf(std::size_t member, long value) {
        Provenance answer;
        OriginSearch(m_inquiry, m_search, answer)
            .followOperand(Mark::endOf(2),
                           {addressOf(member), std::string(reinterpret_cast<char*>(&value), sizeof value)});
        std::vector<std::pair<Link::Kind, std::string>> links;
        links.reserve(answer.links.size());
        for (const Link& link : answer.links) {
            links.emplace_back(link.kind, link.by + markerOf(link.spot.line));
        }
        EXPECT_EQ(m_inquiry.doubts.all().size(), 0U);
        return links;
    }

    process::SharedBlock<trace::DataControl> m_control{"seeker-test"};
    pid_t m_rank = 0;
    Inquiry m_inquiry{*m_control, [] {}};
    Replays m_replays{m_inquiry};
    ProgramImage m_image;
    HistorySearch m_search{m_replays, m_image};
    ReverseStepper m_stepper{m_search};
};

TEST_F(SeekerSearch, HopsCountCodeAndWrites) {
    const Trigger add = codeOf("ADD");
    const Trigger write = writeTriggers(addressOf(offsetof(FakeValues, sum)), sizeof(long)).front();
    EXPECT_EQ(sumAt({1}), 0);
    EXPECT_EQ(sumAt(Mark{1}.then(add, 4)), 1 + 4 + 9);
    EXPECT_EQ(sumAt(Mark{1}.then(write, 4)), 1 + 4 + 9 + 16);
    EXPECT_EQ(sumAt(Mark{1}.then(write, 2).then(add, 2)), 1 + 4 + 9);
    EXPECT_EQ(sumAt(Mark{1}.then(add, 200)),
              kSumOfSquares - 200L * 200); // long enough for the kernel to count
    EXPECT_EQ(sumAt(Mark::endOf(1)), kSumOfSquares);
}

TEST_F(SeekerSearch, AMomentThatNeverComesIsAnError) {
    EXPECT_EQ(errorOf([&] { return sumAt(Mark{1}.then(codeOf("ADD"), 201)); }),
              "takes another path in the replay after event 2");
}

TEST_F(SeekerSearch, WindowsCoverThePastWithoutGaps) {
    const Mark moment = Mark{2}.then(codeOf("SQUARE"), 40).then(codeOf("END"), 3);
    Mark to = moment;
    for (const Window& window : m_search.windowsBefore(moment)) {
        EXPECT_EQ(window.to.text(), to.text());
        EXPECT_TRUE(window.from.at != to && window.from.at.leadsTo(to));
        to = window.from.at;
    }
    EXPECT_EQ(to.text(), "call 0");
}

TEST_F(SeekerSearch, FindsTheLastHitInAnEarlierSegment) {
    const Trigger add = codeOf("ADD");
    const auto last = m_search.last(Mark::endOf(2), {{{add.address}}});
    ASSERT_TRUE(last);
    EXPECT_EQ(last->moment().text(), Mark{1}.then(add, 200).text());
    EXPECT_EQ(last->event, 2U);
    const auto before = m_search.last(last->moment(), {{{add.address}}});
    ASSERT_TRUE(before);
    EXPECT_EQ(before->moment().text(), Mark{1}.then(add, 199).text());
    EXPECT_FALSE(m_search.last(Mark{1}.then(add), {{{add.address}}}));
}

TEST_F(SeekerSearch, FindsTheLastHitThatMeetsACondition) {
    const auto below100 = [&](const Hit&, Probe& probe) {
        return probe.memory().word(addressOf(offsetof(FakeValues, sum))) < 100;
    };
    const auto found = m_search.last(Mark::endOf(2), {{{codeOf("ADD").address}}, below100});
    ASSERT_TRUE(found);
    EXPECT_EQ(sumAt(found->moment()), 91);
}

TEST_F(SeekerSearch, NextStaysInItsFunctionAndCrossesCalls) {
    Mark moment = Mark{2}.then(codeOf("CALL3"));
    for (const char* marker : {"LAST", "COPY", "CALL2", "LOOP", "ADD"}) {
        const Found found = m_stepper.next(moment);
        EXPECT_EQ(markerOf(found), marker);
        moment = found.moment();
    }
    EXPECT_EQ(sumAt(moment), kSumOfSquares - 200L * 200);
}

TEST_F(SeekerSearch, StepEntersTheFunctionThatHasReturned) {
    Mark moment = Mark{2}.then(codeOf("CALL3"));
    for (const char* marker : {"END", "RETURN", "SQUARE", "LAST", "COPY"}) {
        const Found found = m_stepper.step(moment);
        EXPECT_EQ(markerOf(found), marker);
        moment = found.moment();
    }
}

TEST_F(SeekerSearch, FinishGoesToTheCallOfThisActivation) {
    const Found call = m_stepper.finish(Mark{1}.then(codeOf("RETURN"), 4));
    EXPECT_EQ(markerOf(call), "ADD");
    EXPECT_EQ(sumAt(call.moment()), 1 + 4 + 9);
    EXPECT_EQ(errorOf([&] { return m_stepper.finish(call.moment()); }), "is in its outermost function");
}

TEST_F(SeekerSearch, TheFirstLineHasNoEarlierOne) {
    EXPECT_EQ(errorOf([&] { return m_stepper.next(Mark{0}.then(codeOf("FIRST"))); }), "has no earlier line");
}

TEST_F(SeekerSearch, OriginFollowsCopiesToTheAssignment) {
    using Links = std::vector<std::pair<Link::Kind, std::string>>;
    using enum Link::Kind;
    EXPECT_EQ(originOf(offsetof(FakeValues, first), 7), (Links{{Assigned, "FIRST"}}));
    EXPECT_EQ(originOf(offsetof(FakeValues, copy), kSumOfSquares),
              (Links{{Copied, "COPY"}, {Assigned, "ADD"}}));
    EXPECT_EQ(originOf(offsetof(FakeValues, untouched), 42), (Links{{Initial, ""}}));
}

TEST_F(SeekerSearch, AKilledProbeIsAnErrorAndNoAnswer) {
    const auto probe = m_replays.reach({1});
    const int pid = probe->tracee().pid();
    ::kill(pid, SIGKILL);
    int status = 0;
    while (::waitpid(pid, &status, __WALL) == pid && WIFSTOPPED(status)) {
        require(process::TracedThread(pid).resume());
    }
    const std::string error =
        errorOf([&] { return Walk(*probe, Position::on({1}), Mark{1}.then(codeOf("ADD"))).next(); });
    EXPECT_TRUE(error.starts_with("cannot be searched, because ptrace failed: No such process")) << error;
    EXPECT_FALSE(requireIfAlive(process::TracedThread(pid).resume()));
    EXPECT_THROW(std::ignore = takeDebugStatus(pid), SearchError);
}

TEST_F(SeekerSearch, OtherPtraceFailuresAreErrorsToo) {
    const auto probe = m_replays.reach({1});
    constexpr processor::Word kUnmapped = 0;
    const process::TracedThread thread(probe->tracee().pid());
    EXPECT_THROW(std::ignore = requireIfAlive(thread.writeWord(kUnmapped, 1)), SearchError);
}

TEST(SeekerAssertions, SayWhatFailedAndWhere) {
    const Mark one = Mark{1}.then(Trigger::code(1));
    const Mark other = Mark{1}.then(Trigger::code(2));
    if (diagnostics::assertionsOn) {
        EXPECT_DEATH(
            std::ignore = one.after(other),
            "assertion failed in seeker_tests at mark.cpp:[0-9]+: the passed moment lies on the way");
    } else {
        EXPECT_TRUE(one.after(other).empty());
    }
}

} // namespace
} // namespace stopline::seek

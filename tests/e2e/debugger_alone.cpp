// The four basic uses of the tutorial, in a program that links the debugger but none of the analyses.
//
// usage: debugger_alone ROWS
#include "replay/debugger/session/debugger.h"
#include "tests/bench/event_loop.h"

#include <QCoreApplication>

#include <gtest/gtest.h>

#include <algorithm>
#include <array>

using namespace stopline;
using namespace stopline::replay;
using namespace Qt::StringLiterals;
using bench::waitFor;

namespace {

constexpr int kSeconds = 60;
constexpr RankId kMaster{0};
// The master's call 0 is MPI_Init, and its sends follow.
constexpr CallIndex kThirdSend{3};
constexpr CallIndex kFourthSend{4};

/// A rank that stands before a call is at that call's first event. Each call has two, and they count from 1.
constexpr std::uint64_t firstEventOf(CallIndex call) {
    return (std::uint64_t{call.value()} * 2) + 1;
}

using Events = std::vector<std::uint64_t>;
constexpr std::array<std::uint64_t, 4> kAtHang{29, 11, 11, 11};

QString program;

class DebuggerAlone : public testing::Test {
  protected:
    DebuggerAlone() {
        QObject::connect(&api.events, &SessionEvents::operationFinished, &m_listener,
                         [this](bool ok, const QString& text) { m_problem = ok ? QString() : text; });
    }

    void SetUp() override {
        LaunchSpec spec;
        spec.program = program;
        spec.arguments = QStringList{u"8"_s, u"1024"_s};
        spec.ranks = int(kAtHang.size());
        spec.launcherArguments = QStringList{u"--oversubscribe"_s};
        api.job.setLaunch(spec);
        api.control.run();
        const auto hangs = [this] {
            m_tasks.start(api.recording.refreshTimeline(), [](const Status&) {});
            return std::ranges::equal(events(), kAtHang);
        };
        ASSERT_TRUE(waitFor(hangs, kSeconds));
        api.control.pause();
        ASSERT_TRUE(waitFor([this] { return api.ranks.allStopped(); }, kSeconds));
    }

    void TearDown() override {
        api.control.kill();
        EXPECT_TRUE(waitFor([this] { return !api.ranks.jobExists(); }, kSeconds));
    }

    /// The last event of each rank.
    [[nodiscard]] Events events() const {
        Events last;
        for (int rank = 0; rank < api.ranks.rankCount(); ++rank) {
            last.push_back(api.ranks.rank(RankId(rank)).place.event.value());
        }
        return last;
    }

    /// Returns why the move has failed, or an empty text.
    std::string move(void (TravelApi::*command)()) {
        m_problem.reset();
        (api.travel.*command)();
        waitFor([this] { return m_problem.has_value(); }, kSeconds);
        return m_problem.value_or(u"the move has not ended"_s).toStdString();
    }

    /// The counter of the master's loop over the rows.
    std::string row() {
        const auto text = std::make_shared<std::optional<QString>>();
        m_tasks.start(api.inspector.evaluate(kMaster, FrameId(), u"i"_s),
                      [text](const Result<EvaluatedValue>& value) {
                          *text = value ? value.value().text : value.error().text;
                      });
        waitFor([text] { return text->has_value(); }, kSeconds);
        return text->value_or(u"no answer"_s).toStdString();
    }

    Debugger debugger;
    const Implementations& api = debugger.api;

  private:
    std::optional<QString> m_problem;
    QObject m_listener;
    TaskGroup m_tasks;
};

TEST_F(DebuggerAlone, GoesToACallThenOneMessageBackAndUndoesThat) {
    api.stoplines.setPoint(Point{.call = {kMaster, kFourthSend}, .after = false});
    api.stoplines.setStopline(Frontier::Past);
    ASSERT_EQ(move(&TravelApi::go), "");
    EXPECT_EQ(events().front(), firstEventOf(kFourthSend));
    EXPECT_EQ(row(), "3");

    ASSERT_EQ(move(&TravelApi::rollback), "");
    EXPECT_EQ(events().front(), firstEventOf(kThirdSend));
    EXPECT_EQ(row(), "2");

    ASSERT_EQ(move(&TravelApi::undo), "");
    EXPECT_EQ(row(), "3");
}

TEST_F(DebuggerAlone, GoesToTheFutureFrontier) {
    api.stoplines.setPoint(Point{.call = {kMaster, kThirdSend}, .after = true});
    api.stoplines.setStopline(Frontier::Future);
    ASSERT_EQ(move(&TravelApi::go), "");
    // The first worker has received three rows, and the others none. All stand before their next receive.
    EXPECT_EQ(events(), (Events{8, 9, 3, 3}));
    EXPECT_EQ(row(), "2");
}

} // namespace

int main(int argc, char** argv) {
    testing::InitGoogleTest(&argc, argv);
    const QCoreApplication application(argc, argv);
    if (QCoreApplication::arguments().size() != 2) {
        std::cerr << "usage: debugger_alone ROWS\n";
        return 2;
    }
    program = QCoreApplication::arguments().at(1);
    return RUN_ALL_TESTS();
}

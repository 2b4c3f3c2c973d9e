// Commands that come before the last one has begun, as a double click gives them.
//
// usage: session_test LONGRUN
#include "replay/analyses/assembly/session.h"
#include "tests/bench/event_loop.h"

#include <QCoreApplication>

#include <gtest/gtest.h>

using namespace stopline;
using namespace stopline::replay;
using bench::waitFor;

namespace {

QString program;

class SessionTest : public testing::Test {
  protected:
    SessionTest() {
        LaunchSpec spec;
        spec.program = program;
        spec.arguments = QStringList{QStringLiteral("100000000")};
        spec.ranks = 4;
        spec.launcherArguments = {QStringLiteral("--oversubscribe")};
        session.api().job.setLaunch(spec);
        QObject::connect(&session.api().events, &SessionEvents::operationFinished, &session.api().events,
                         [this](bool ok, const QString& text) {
                             finished.push_back({ok, text});
                         });
    }
    ~SessionTest() override {
        session.api().control.kill();
        waitFor([this] { return !session.api().ranks.jobExists(); }, 20);
    }

    /// The job runs, and every rank has recorded so many events.
    bool runs(std::uint64_t events) {
        const bool there = waitFor(
            [this, events] {
                TaskGroup().start(session.api().recording.refreshTimeline(), [](const Status&) {}); // only the request matters
                for (int i = 0; i < 4; ++i) {
                    const RankView view = i < session.api().ranks.rankCount() ? session.api().ranks.rank(RankId(i)) : RankView();
                    if (view.phase != RankPhase::Running || view.place.event.value() < events) {
                        return false;
                    }
                }
                return true;
            },
            60);
        return there || states();
    }
    bool allStopped() {
        return waitFor([this] { return session.api().ranks.allStopped(); }, 60) || states();
    }
    /// A new job runs until every rank has recorded so many events, and is paused.
    bool pauses(std::uint64_t events) {
        session.api().control.run();
        if (!runs(events)) {
            return false;
        }
        session.api().control.pause();
        return allStopped();
    }
    bool goesOn() {
        session.api().control.continueRun();
        return waitFor([this] { return session.api().ranks.rank(RankId(0)).phase == RankPhase::Running; }, 20) ||
               states();
    }
    /// For a wait that was in vain.
    bool states() const {
        for (int i = 0; i < session.api().ranks.rankCount(); ++i) {
            const RankView view = session.api().ranks.rank(RankId(i));
            std::cout << "rank " << i << ": " << stateText(view).toStdString() << ", event "
                      << view.place.event.value() << std::endl;
        }
        return false;
    }

    struct End {
        bool ok;
        QString text;
    };
    Session session;
    std::vector<End> finished;
};

TEST_F(SessionTest, PauseBeforeAnyRankHasComeStopsThemAll) {
    session.api().control.run();
    ASSERT_EQ(session.api().control.whyNot(Verb::Pause), QString());
    session.api().control.pause();
    ASSERT_TRUE(waitFor([this] { return session.api().ranks.rankCount() == 4 && session.api().ranks.allStopped(); }, 60) || states());
    for (int i = 0; i < 4; ++i) {
        EXPECT_EQ(session.api().ranks.rank(RankId(i)).why, StopWhy::Paused) << "rank " << i;
        EXPECT_EQ(session.api().ranks.rank(RankId(i)).place.event, EventIndex(0)) << "rank " << i;
    }
    session.api().control.continueRun();
    EXPECT_TRUE(runs(10));
}

/// Nobody is told that the gdbs of a job that has been killed are missing, wherever its start was.
TEST_F(SessionTest, KillWhileTheJobStartsReportsNoFailure) {
    QStringList said;
    QObject::connect(&session.api().events, &SessionEvents::message, &session.api().events,
                     [&said](Severity severity, const QString& text, const QString&) {
                         if (severity != Severity::Info) {
                             said << text;
                         }
                     });
    session.api().breakpoints.addAt(QStringLiteral("longrun.c:29"));
    for (int ms = 100; ms <= 1300; ms += 100) {
        session.api().control.run();
        QElapsedTimer timer;
        timer.start();
        waitFor([&] { return timer.elapsed() >= ms; }, 5);
        session.api().control.kill();
        ASSERT_TRUE(waitFor([this] { return !session.api().ranks.jobExists(); }, 30) || states()) << ms;
        for (const UserBreakpoint& b : session.api().breakpoints.list()) {
            EXPECT_EQ(b.refused, QString()) << ms;
        }
    }
    EXPECT_EQ(said, QStringList()) << said.join(QStringLiteral("; ")).toStdString();
}

TEST_F(SessionTest, UndoTwiceAtOnceIsOneUndo) {
    ASSERT_TRUE(pauses(10) && goesOn());
    session.api().travel.undo();
    session.api().travel.undo();
    ASSERT_EQ(finished.size(), 1U);
    EXPECT_FALSE(finished[0].ok);
    EXPECT_EQ(finished[0].text, QStringLiteral("the ranks are being moved; wait or cancel"));
    ASSERT_TRUE(waitFor([this] { return finished.size() == 2; }, 60) || states());
    EXPECT_TRUE(finished[1].ok) << finished[1].text.toStdString();
    EXPECT_TRUE(session.api().ranks.allStopped());
    ASSERT_TRUE(session.api().history.nextUndo());
    EXPECT_EQ(session.api().history.nextUndo()->verb, Verb::Run);
    ASSERT_TRUE(session.api().history.nextRedo());
    EXPECT_EQ(session.api().history.nextRedo()->verb, Verb::Continue);
}

TEST_F(SessionTest, RanksThatTheEndOfTheirJobHasTakenAreMarked) {
    session.api().control.run();
    ASSERT_TRUE(runs(40));
    for (int i = 0; i < 4; ++i) {
        EXPECT_FALSE(session.api().ranks.rank(RankId(i)).endedWithJob) << i;
    }
    session.api().control.kill();
    ASSERT_TRUE(waitFor([this] { return !session.api().ranks.jobExists(); }, 20) || states());
    for (int i = 0; i < 4; ++i) {
        const RankView view = session.api().ranks.rank(RankId(i));
        EXPECT_TRUE(view.phase == RankPhase::Exited) << i;
        EXPECT_EQ(view.endedWithJob, view.detail == QStringLiteral("ended with the job")) << i;
    }
    ASSERT_EQ(session.api().executions.executions().size(), 1);
    EXPECT_EQ(session.api().executions.executions().front().outcome, QStringLiteral("ended while it ran"));
}

TEST_F(SessionTest, KillRightAfterGoIsTheLastWord) {
    ASSERT_TRUE(pauses(40));
    session.api().stoplines.setPoint(Point{{RankId(0), CallIndex(10)}, false});
    session.api().stoplines.setStopline(Frontier::Past);
    ASSERT_TRUE(goesOn());
    session.api().travel.go();
    session.api().control.kill();
    ASSERT_EQ(finished.size(), 1U);
    EXPECT_FALSE(finished[0].ok);
    ASSERT_TRUE(waitFor([this] { return !session.api().ranks.jobExists(); }, 20) || states());
    waitFor([] { return false; }, 2); // nothing starts it again
    EXPECT_FALSE(session.api().ranks.jobExists());
    EXPECT_EQ(finished.size(), 1U);
}

TEST_F(SessionTest, PauseRightAfterUndoCallsItOff) {
    ASSERT_TRUE(pauses(10) && goesOn());
    session.api().travel.undo();
    session.api().control.pause();
    ASSERT_EQ(finished.size(), 1U);
    EXPECT_FALSE(finished[0].ok);
    ASSERT_TRUE(allStopped());
    EXPECT_EQ(session.api().history.nextUndo()->verb, Verb::Continue);
    EXPECT_FALSE(session.api().history.nextRedo());
    EXPECT_TRUE(session.api().control.operation().isEmpty());
}

} // namespace

int main(int argc, char** argv) {
    testing::InitGoogleTest(&argc, argv);
    QCoreApplication application(argc, argv);
    if (QCoreApplication::arguments().size() < 2) {
        std::cerr << "usage: session_test LONGRUN" << std::endl;
        return 2;
    }
    program = QCoreApplication::arguments().at(1);
    return RUN_ALL_TESTS();
}

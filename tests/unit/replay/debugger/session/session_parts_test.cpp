#include "tests/bench/timeline/halo.h"

#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/session/debugger.h"
#include "replay/protocol/agent_frames.h"
#include "tests/unit/replay/debugger/rewind/fake_rewinder.h"
#include "tests/unit/replay/debugger/session/session_fixture.h"

#include <QTcpSocket>

namespace stopline::replay::test {
namespace {

/// Rank 0 receives from any source twice; ranks 1 and 2 each send one message.
trace::RankImage racingRank(std::int32_t rank) {
    std::vector<trace::EventDetails> events;
    const auto add = [&events](const trace::EventDetails& begin, std::int32_t source) {
        trace::EventDetails end;
        end.kind = trace::EventKind::End;
        end.function = begin.function;
        if (source != kNoPeer) {
            end.status.source = source;
            end.status.tag = 0;
        }
        events.insert(events.end(), {begin, end});
    };
    trace::EventDetails call;
    call.function = trace::FunctionId::Init;
    add(call, kNoPeer);
    call.comm = kCommWorld;
    if (rank == 0) {
        call.function = trace::FunctionId::Recv;
        call.recvPeer = kAnySource;
        call.recvTag = 0;
        add(call, 1);
        add(call, 2);
    } else {
        call.function = trace::FunctionId::Send;
        call.sendPeer = 0;
        call.sendTag = 0;
        add(call, kNoPeer);
    }
    return bench::recording(events, rank, 3, 1);
}

/// The connected parts after that run has ended. A fake rewinder stands in for the job.
class ConnectedParts : public testing::Test {
  protected:
    ConnectedParts() {
        parts.jobs.setup.resize(3);
        std::vector<RankView> views;
        for (std::int32_t rank = 0; rank < 3; ++rank) {
            QString error;
            parts.record.recording.edit().feed(RankId(rank), racingRank(rank), error);
            EXPECT_EQ(error, QString());
            RankView& view = views.emplace_back();
            view.phase = RankPhase::Exited;
            view.exitCode = 0;
            view.place.event = parts.record.recording.timeline().lastEvent(RankId(rank));
        }
        parts.core.ranks.setLastViews(views);
    }

    bool finished() {
        return eventually([this] { return !parts.control.rules.busy(); });
    }

    /// A process whose agent says Hello over loopback and nothing more.
    RankProcess* silentProcess(RankId rank) {
        EXPECT_EQ(server.listen(), QString());
        RankProcess* process = nullptr;
        const QObject scope;
        QObject::connect(&server, &agent::AgentServer::agentConnected, &scope,
                         [&](agent::AgentLink* link) { process = new RankProcess(rank, link, {}, &server); });
        auto* socket = new QTcpSocket(&server);
        socket->connectToHost(QHostAddress::LocalHost, server.connectAddress().section(u':', 1).toUShort());
        const agent::messages::Hello hello{
            .token = server.token().toStdString(), .version = agent::kProtocolVersion, .rank = rank.value()};
        socket->write(
            QByteArray::fromStdString(agent::encodeFrame(agent::Channel::Hello, {}, wire::encode(hello))));
        EXPECT_TRUE(eventually([&] { return process != nullptr; }));
        return process;
    }

    agent::AgentServer server;
    Debugger parts;
    UserLog user{parts.core.events};
    FakeRewinder& rewinder = FakeRewinder::addTo(parts.core.rewind);
};

TEST_F(ConnectedParts, RollbackOfASendTakesTheReceiverAlong) {
    parts.core.focus.setShown(RankId(2));
    parts.control.travel.rollback();
    EXPECT_EQ(placesOf(rewinder.requests.at(0).to), cutAt({5, 4, 3}));
    EXPECT_EQ(parts.control.operation.progress(), u"Roll back: halfway"_s);
    EXPECT_EQ(parts.control.rules.whyNot(Verb::Undo), u"the ranks are being moved; wait or cancel"_s);
    EXPECT_EQ(parts.api.control.refusalOf(Verb::Undo).reason, CommandRefusal::Reason::Busy);
    rewinder.succeed();
    EXPECT_EQ(parts.control.operation.progress(), u"Roll back: looking around"_s);
    ASSERT_TRUE(finished());
    EXPECT_EQ(user.results, QStringList{u"ok: "_s});
    EXPECT_EQ(parts.record.history.entries().at(0).verb, Verb::Rollback);
    EXPECT_EQ(parts.jobs.jobControl.launches(), 0U);
}

TEST_F(ConnectedParts, StoplineIsClosedBeforeTheRewinderSeesIt) {
    parts.record.selection.setStopline(Line{cutAt({6, 2, 4}), {}});
    parts.control.travel.go();
    EXPECT_EQ(placesOf(rewinder.requests.at(0).to), cutAt({3, 2, 4}));
}

TEST_F(ConnectedParts, RepeatedRewindReportsBothNotes) {
    parts.control.travel.rollback();
    emit rewinder.finished({false, u"overshot"_s, {}, targetsOf(cutAt({2, 2, 2}))});
    EXPECT_EQ(placesOf(rewinder.requests.at(1).to), cutAt({2, 2, 2}));
    emit rewinder.finished({true, u"near"_s, {}, {}});
    ASSERT_TRUE(finished());
    EXPECT_EQ(user.results, QStringList{u"ok: overshot; near"_s});
}

TEST_F(ConnectedParts, PauseCancelsARewind) {
    parts.control.travel.rollback();
    parts.control.runControl.pause();
    emit rewinder.finished({false, rewinder.cancelled, {}, {}});
    ASSERT_TRUE(finished());
    EXPECT_EQ(user.results, QStringList{u"failed: cancelled; the ranks stay where they are"_s});
}

TEST_F(ConnectedParts, UndoOfRunEndsTheJobAndRedoReturns) {
    parts.stops.tracker.begin(Verb::Run);
    parts.record.io.addOutput(RankId(0), 1, "result");
    parts.control.undoCommands.undo();
    EXPECT_EQ(user.results, QStringList{u"ok: not started"_s});
    EXPECT_EQ(parts.stops.views.places(), cutAt({0, 0, 0}));
    EXPECT_TRUE(parts.record.io.output(RankId(0)).isEmpty());
    parts.control.undoCommands.redo();
    EXPECT_EQ(placesOf(rewinder.requests.at(0).to), cutAt({6, 4, 4}));
}

TEST_F(ConnectedParts, NextRaceGoesBeforeTheRacingReceive) {
    ASSERT_TRUE(eventually([this] { return !parts.api.races.foundRaces().empty(); }));
    parts.api.races.stopAtNextRace();
    EXPECT_EQ(
        user.messages,
        QStringList{u"Next race: rank 0's MPI_Recv at event 3 raced: another message could have come."_s});
    EXPECT_EQ(placesOf(rewinder.requests.at(0).to).at(0).event, EventIndex(3));
}

TEST_F(ConnectedParts, DepartureBranchesAndKeepsTheRecordedExecution) {
    parts.record.io.addOutput(RankId(0), 1, "recorded");
    parts.jobs.outcome.noteEnd();
    parts.core.job.begin({true, {}, {}});
    QString error;
    const auto difference = parts.record.recording.edit().feed(RankId(0), racingRank(1), error);
    ASSERT_TRUE(difference);
    parts.record.departures.onDifference(difference.value_or(Difference{}));
    ASSERT_TRUE(eventually([this] { return !user.results.isEmpty(); }));
    EXPECT_FALSE(parts.record.departures.comparison().equal);
    EXPECT_EQ(parts.record.executions.shown().text, u"departed at event 3 of rank 0"_s);
    parts.control.undoCommands.showExecution(1);
    EXPECT_EQ(parts.jobs.outcome.text(), u"ended well; left at event 3 of rank 0"_s);
    EXPECT_EQ(parts.stops.views.places(), cutAt({6, 4, 4}));
    EXPECT_EQ(parts.record.io.output(RankId(0)), "recorded");
    EXPECT_FALSE(parts.record.departures.departure());
}

TEST_F(ConnectedParts, AnOpenedRecordingInheritsNothingFromTheLastJob) {
    parts.record.io.addOutput(RankId(0), 1, "of the job");
    parts.jobs.setup.install(JobTable(2), std::make_unique<Recording>(2));
    EXPECT_TRUE(parts.api.job.output(RankId(0)).isEmpty());
    parts.core.job.begin({true, {}, {}});
    parts.record.io.addOutput(RankId(0), 1, "of the recording");
    EXPECT_EQ(user.messages, QStringList());
}

TEST_F(ConnectedParts, RefusalsHaveReasons) {
    using enum CommandRefusal::Reason;
    const std::map<Verb, CommandRefusal::Reason> reasons{{Verb::Continue, NoJob},
                                                         {Verb::Pause, NoJob},
                                                         {Verb::Go, NoStopline},
                                                         {Verb::Undo, NoDestination},
                                                         {Verb::Replay, None}};
    for (const auto& [verb, reason] : reasons) {
        EXPECT_EQ(parts.api.control.refusalOf(verb).reason, reason) << int(verb);
        EXPECT_EQ(parts.api.control.whyNot(verb).isEmpty(), reason == None) << int(verb);
    }
}

TEST_F(ConnectedParts, ANoticeOfSilenceEndsWhenTheGdbAnswers) {
    RankProcess* process = silentProcess(RankId(1));
    ASSERT_TRUE(process);
    parts.core.ranks.enterPast(process);
    emit process->fault(u"another fault"_s, {});
    emit process->gdb()->notResponding(u"no answer"_s);
    EXPECT_EQ(user.messages.size(), 2);
    emit process->link()->gdb()->received("(gdb)\n");
    EXPECT_EQ(user.messages, QStringList{u"another fault"_s});
}

TEST_F(ConnectedParts, OnlyTheCurrentProcessOfARankIsHeard) {
    const RankId rank(1);
    RankProcess* first = silentProcess(rank);
    RankProcess* second = silentProcess(rank);
    ASSERT_TRUE(first && second);
    parts.control.travel.rollback();
    for (RankProcess* current : {first, second, first}) {
        parts.core.ranks.enterPast(current);
        emit first->joined();
        emit second->joined();
    }
    EXPECT_EQ(rewinder.joinedRanks, (std::vector{first, second, first}));
    EXPECT_EQ(parts.stops.views.view(rank).phase, RankPhase::Starting);
    emit first->link()->output(1, "printed again");
    EXPECT_TRUE(parts.record.io.output(rank).isEmpty());
    parts.jobs.jobControl.end();
    EXPECT_FALSE(parts.core.ranks.inPast());
    EXPECT_EQ(parts.stops.views.view(rank).phase, RankPhase::Exited);
}

} // namespace
} // namespace stopline::replay::test

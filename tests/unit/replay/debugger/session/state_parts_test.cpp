#include "replay/debugger/rewind/cuts.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/debugger/session/stops/unknown_names.h"
#include "tests/unit/replay/debugger/session/session_fixture.h"

#include <QTemporaryFile>

namespace stopline::replay::test {
namespace {

/// Each test constructs one part with only its own dependencies.
class SessionPart : public testing::Test {
  protected:
    SessionPart() { ranks.setJobs(JobTable(2)); }

    void beginJob(bool replay) { core.job.begin({replay, {}, {}}); }

    Core core;
    SessionEvents& events = core.events;
    UserLog user{events};
    Notices& notices = core.notices;
    RankTable& ranks = core.ranks;
};

Command commandFrom(Verb verb, const Cut& cut) {
    Command command;
    command.shown.verb = verb;
    command.shown.before = cut;
    command.before = targetsOf(cut);
    return command;
}

TEST_F(SessionPart, NoticesRepeatPerJob) {
    EXPECT_TRUE(notices.firstTime(u"a"_s));
    EXPECT_FALSE(notices.firstTime(u"a"_s));
    beginJob(true);
    EXPECT_TRUE(notices.firstTime(u"a"_s));
}

TEST_F(SessionPart, EachJobConstructsAndDestroysItsOwnState) {
    struct State {
        bool replay;
        std::shared_ptr<int> token = std::make_shared<int>();
    };
    PerJob<State> state(core.job,
                        [](const JobStart& how) { return std::make_shared<State>(State{how.replay}); });
    const std::weak_ptr<int> first = state->token;
    EXPECT_FALSE(state->replay);
    EXPECT_FALSE(first.expired());
    beginJob(true);
    EXPECT_TRUE(first.expired());
    EXPECT_TRUE(state->replay);
    const std::weak_ptr<int> second = state->token;
    core.job.clear();
    EXPECT_TRUE(second.expired());
    EXPECT_FALSE(state->replay);
}

TEST_F(SessionPart, NoticesOfAnExecutionAreWithdrawn) {
    notices.say(Severity::Info, u"stays"_s);
    notices.sayOfExecution(Severity::Info, u"goes"_s);
    notices.withdraw();
    EXPECT_EQ(user.messages, QStringList{u"stays"_s});
}

TEST_F(SessionPart, HistoryUndoAndRedoSwapPositions) {
    UndoStack history(core);
    history.begin(commandFrom(Verb::Continue, cutAt({2})));
    history.finish(cutAt({8}));
    history.finish(cutAt({9}));
    EXPECT_EQ(history.entries().at(0).after, cutAt({8}));
    EXPECT_EQ(placesOf(history.undo(commandFrom(Verb::Undo, cutAt({8}))).before), cutAt({2}));
    EXPECT_FALSE(history.nextUndo());
    EXPECT_EQ(placesOf(history.redo(commandFrom(Verb::Redo, cutAt({2}))).before), cutAt({8}));
    EXPECT_EQ(history.entries().at(0).verb, Verb::Continue);
    history.undo({});
    history.begin({});
    EXPECT_FALSE(history.nextRedo());
}

TEST_F(SessionPart, HistoryFollowsTheNumberOfRanks) {
    UndoStack history(core);
    history.begin(commandFrom(Verb::Continue, cutAt({2})));
    history.addStop(cutAt({4}), {StopWhy::Step});
    history.growTo(2);
    EXPECT_EQ(history.entries().at(0).before, cutAt({2, 0}));
    EXPECT_EQ(history.stops().at(0).places, cutAt({4, 0}));
    history.begin(commandFrom(Verb::Run, {}));
    history.restartWith(3);
    ASSERT_EQ(history.entries().size(), 1);
    EXPECT_EQ(history.entries().at(0).before, cutAt({0, 0, 0}));
    EXPECT_TRUE(history.stops().isEmpty());
}

TEST_F(SessionPart, BreakpointsAreValidatedAndKeepTheirIds) {
    BreakpointTable table(core);
    EXPECT_EQ(table.addAt(u"main"_s, {}, RankId(2)), 0);
    EXPECT_EQ(user.messages,
              QStringList{
                  u"There can be no breakpoint at main: there is no rank 2; the job has 2 ranks, 0 to 1."_s});
    EXPECT_EQ(table.addAt(u"-t"_s), 0);
    EXPECT_EQ(table.addAt(u"a.c:1"_s), 1);
    EXPECT_EQ(table.addAt(u"a.c:2"_s), 2);
    table.remove(1);
    EXPECT_EQ(table.addAt(u"a.c:3"_s), 3);
    table.setEnabled(2, false);
    table.setHitCounts({{1, 9}, {2, 5}});
    beginJob(false);
    EXPECT_FALSE(table.list().at(0).enabled);
    EXPECT_EQ(table.hitCounts(), (std::map<int, int>{{2, 5}, {3, 0}}));
}

TEST_F(SessionPart, FocusLeavesARankThatIsGone) {
    RankFocus focus(events, ranks);
    focus.set(Focus::of({RankId(1)}));
    focus.dropMissingRanks();
    EXPECT_EQ(focus.shown(), RankId(1));
    ranks.setJobs(JobTable(1));
    focus.dropMissingRanks();
    EXPECT_TRUE(focus.get().all());
    EXPECT_EQ(focus.subject(), RankId(0));
}

TEST_F(SessionPart, OutputIsComparedWithTheLongestRun) {
    RecordSystem record(core);
    ProgramIo& io = record.io;
    io.addOutput(RankId(1), 1, "abcdef");
    beginJob(true);
    io.addOutput(RankId(1), 1, "ab");
    beginJob(true);
    io.addOutput(RankId(1), 1, "abcd");
    EXPECT_TRUE(user.messages.isEmpty());
    io.addOutput(RankId(1), 1, "X");
    io.addOutput(RankId(1), 1, "Y");
    EXPECT_EQ(io.output(RankId(1)), "abcdXY");
    record.recording.execution() = {};
    beginJob(false);
    io.addOutput(RankId(1), 1, "a new run");
    EXPECT_EQ(user.messages,
              QStringList{u"Rank 1 writes something else than before to its standard output."_s});
}

TEST_F(SessionPart, ChangedArgumentFileIsReportedOnce) {
    QTemporaryFile file;
    ASSERT_TRUE(file.open());
    LaunchSpec spec;
    spec.arguments << file.fileName();
    LaunchFiles files(core);
    files.note(spec);
    files.warnOfChanges();
    EXPECT_TRUE(user.messages.isEmpty());
    ASSERT_TRUE(file.resize(3));
    files.warnOfChanges();
    files.warnOfChanges();
    EXPECT_EQ(user.messages,
              QStringList{file.fileName() + u" has changed since the run that is replayed."_s});
}

TEST_F(SessionPart, StoreDropsPartsBeforeOldExecutions) {
    RecordSystem record(core);
    ExecutionStore& store = record.executions;
    for (int number = 1; number <= 9; ++number) {
        KeptExecution kept = store.snapshot();
        kept.recording = std::make_unique<Recording>(0);
        kept.part = number == 5;
        store.keep(std::move(kept));
        store.branch({}, std::nullopt);
    }
    std::vector<int> numbers;
    for (const ExecutionSummary& execution : store.list({})) {
        numbers.push_back(execution.number);
    }
    EXPECT_EQ(numbers, (std::vector{2, 3, 4, 6, 7, 8, 9, 10}));
    EXPECT_EQ(store.shown().from, 9);
}

TEST_F(SessionPart, OpenerDropsASupersededRead) {
    QTemporaryFile empty;
    ASSERT_TRUE(empty.open());
    RecordingOpener opener;
    std::vector<int> answered;
    for (const int read : {1, 2}) {
        opener.read(empty.fileName(), 0, [&answered, read](const auto&, const QString& error) {
            EXPECT_FALSE(error.isEmpty());
            answered.push_back(read);
        });
    }
    EXPECT_EQ(opener.whyNot(Verb::Run), u"a recording is being read; cancel that first"_s);
    ASSERT_TRUE(eventually([&] { return opener.progress().isEmpty(); }));
    EXPECT_EQ(answered, std::vector{2});
}

/// Ranks that ask the same question. The test plays their gdbs.
struct SameQuestion {
    UnknownNames names;
    std::vector<ResultHandler<EvaluatedValue>> gdbs;
    QStringList answers;

    void ask(TaskGroup& group) {
        Task<EvaluatedValue> askGdb =
            fromCallback<EvaluatedValue>([this](const auto& done) { gdbs.push_back(done); });
        group.start(names.evaluate(u"main x"_s, std::move(askGdb)),
                    [this](const Result<EvaluatedValue>& answer) {
                        answers << (answer ? answer.value().text : answer.error().text);
                    });
    }
};

TEST_F(SessionPart, OneGdbReportsAnUnknownNameForAllRanks) {
    SameQuestion question;
    TaskGroup group;
    question.ask(group);
    question.ask(group);
    question.gdbs.at(0)(failure(u"No symbol x"_s));
    ASSERT_TRUE(eventually([&] { return question.answers.size() == 2; }));
    EXPECT_EQ(question.answers.last(), u"No symbol x"_s);
    EXPECT_EQ(question.gdbs.size(), 1U);
}

TEST_F(SessionPart, RanksAskThemselvesWhenTheFirstQuestionIsCancelled) {
    SameQuestion question;
    TaskGroup first;
    TaskGroup second;
    question.ask(first);
    question.ask(second);
    first.cancel();
    ASSERT_TRUE(eventually([&] { return question.gdbs.size() == 2; }));
    question.gdbs.at(1)(EvaluatedValue{.text = u"5"_s});
    EXPECT_EQ(question.answers, QStringList{u"5"_s});
}

TEST_F(SessionPart, InspectorRefusesFromTheEventLoop) {
    VariableInspector inspector(core);
    QString error;
    TaskGroup requests;
    requests.start(inspector.evaluate(RankId(0), {}, u"x"_s),
                   [&](const Result<EvaluatedValue>& result) { error = result.error().text; });
    EXPECT_TRUE(error.isEmpty());
    ASSERT_TRUE(eventually([&] { return !error.isEmpty(); }));
    EXPECT_EQ(error, u"the rank is not stopped"_s);
}

} // namespace
} // namespace stopline::replay::test

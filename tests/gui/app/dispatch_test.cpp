// The command layer: declarations, completion, and the life of an invocation.
#include "app/batch/script_runner.h"
#include "app/dispatch/completion.h"
#include "app/verbs/verbs.h"
#include "app/window/window_script.h"
#include "tests/gui/app/scripted_session.h"
#include "tests/gui/suite.h"

#include <QFile>
#include <QRandomGenerator>
#include <QScopeGuard>
#include <QSignalSpy>
#include <QTest>

using namespace stopline;
using namespace stopline::app;
using namespace stopline::replay;
using namespace Qt::StringLiterals;

class DispatchTest : public QObject {
    Q_OBJECT

    std::unique_ptr<ScriptedSession> m_session;
    std::unique_ptr<Dispatcher> m_dispatcher;
    std::function<void(Result<QString>)> m_answer;
    QStringList m_steps;

    Task<QString> fetch(Context& c) {
        const auto cleanup = qScopeGuard([this] { m_steps << u"cleanup"_s; });
        c.onCancel([this] { m_steps << u"stop"_s; });
        const QString answer =
            co_await c.ask(fromCallback<QString>([&](const auto& done) { m_answer = done; }));
        co_return answer;
    }

    Task<> slowVerb(Context& c) {
        c.print(u"first"_s);
        c.publish();
        c.progress(u"halfway"_s);
        const QString answer = co_await fetch(c);
        c.print(answer);
        c.reply.set(u"answer", answer);
        co_return Unit{};
    }

    std::unique_ptr<Invocation> started(const QString& text) {
        auto invocation = std::make_unique<Invocation>(*m_dispatcher, m_dispatcher->parse(text).value());
        invocation->start();
        return invocation;
    }

  private slots:
    void init() {
        m_session = std::make_unique<ScriptedSession>();
        standAt(*m_session, u"/src/solver.c"_s, {118, 120});
        m_steps.clear();
        Registry registry = standardCommands();
        registry.add({.usage = u"slow [a|b|c]",
                      .help = u"answer later",
                      .aliases = {{u"sl", u"b"}},
                      .arguments = {arg::optional(arg::Keyword, u"a|b|c")},
                      .waits = true,
                      .whyNot = [](const Context& c) { return c.session.control().operation(); },
                      .handler = [this](Context& c) { return slowVerb(c); }});
        m_dispatcher = std::make_unique<Dispatcher>(m_session->api(), registry);
    }

    void cleanup() { m_dispatcher.reset(); }

    void oneDeclarationServesParserHelpAndChecks() {
        QCOMPARE(m_dispatcher->parse(u"SL within 2"_s).value().words, QStringList{u"b"_s});
        QCOMPARE(m_dispatcher->parse(u"slow a b"_s).error().text,
                 u"`b` is not expected here; usage: slow [a|b|c]"_s);
        QCOMPARE(started(u"help sl"_s)->reply().text, (QStringList{u"slow [a|b|c]\n        answer later"_s,
                                                                   u"        Also spelt: sl (slow b)"_s}));
        QCOMPARE(started(u"slow d"_s)->reply().error->text, u"a, b or c, not `d`"_s);
        scriptOf(*m_session).operation = u"busy"_s;
        QCOMPARE(started(u"slow a"_s)->reply().error->text, u"busy"_s);
        QVERIFY(m_steps.isEmpty());
    }

    void completesFromTheEventLoop() {
        Invocation slow(*m_dispatcher, m_dispatcher->line(u"slow"_s));
        const QSignalSpy progress(&slow, &Invocation::progressed);
        const QSignalSpy published(&slow, &Invocation::published);
        const QSignalSpy finished(&slow, &Invocation::finished);
        slow.start();
        QCOMPARE(progress.value(0).value(0).toString(), u"halfway"_s);
        QCOMPARE(published.size(), 1);
        QCOMPARE(started(u"echo meanwhile"_s)->reply().text, QStringList{u"meanwhile"_s});
        m_answer(u"second"_s);
        QVERIFY(!slow.isFinished());
        QTRY_COMPARE(finished.size(), 1);
        QCOMPARE(slow.reply().text, QStringList({u"first"_s, u"second"_s}));
        QCOMPARE(slow.reply().data(), QJsonObject({{u"answer"_s, u"second"_s}}));
        QVERIFY(!slow.reply().error);
    }

    void anErrorInAStepEndsTheCommand() {
        const auto slow = started(u"slow"_s);
        m_answer(failure(u"no"_s));
        QTRY_VERIFY(slow->isFinished());
        QCOMPARE(slow->reply().error->text, u"no"_s);
        QCOMPARE(slow->reply().text, QStringList{u"first"_s});
        QCOMPARE(m_steps, QStringList{u"cleanup"_s});
    }

    void cancelStopsTheWorkAndCleansUp() {
        for (const QString& text : {u"slow"_s, u"expect slow contains x within 100"_s}) {
            m_steps.clear();
            auto slow = started(text);
            slow->cancel();
            QTRY_VERIFY(slow->isFinished());
            QCOMPARE(slow->reply().error->code, ErrorCode::Cancelled);
            QCOMPARE(m_steps, QStringList({u"stop"_s, u"cleanup"_s}));
            slow.reset();
            m_answer(u"too late"_s);
        }
    }

    void aTimeoutLeavesTheWorkRunning() {
        const auto slow = started(u"slow within 0.02"_s);
        QTRY_VERIFY(slow->isFinished());
        QCOMPARE(slow->reply().error->code, ErrorCode::TimedOut);
        QCOMPARE(m_steps, QStringList{u"cleanup"_s});
    }

    void aConditionIsTestedOnlyAfterASignal() {
        int tests = 0;
        bool met = false;
        const auto condition = [&] {
            ++tests;
            return met;
        };
        const auto command = std::make_shared<const Command>(
            Command{.usage = u"idle", .help = {}, .handler = [&](Context& c) { return c.until(condition); }});
        Invocation idle(*m_dispatcher, makeScriptLine(command));
        idle.start();
        QTest::qWait(100);
        QCOMPARE(tests, 1);
        met = true;
        emit m_session->originChanged();
        emit m_session->focusChanged();
        QVERIFY(!idle.isFinished());
        QTRY_VERIFY(idle.isFinished());
        QCOMPARE(tests, 2);
    }

    void aQuestionSuspendsTheTimeLimit() {
        const auto slow = started(u"slow within 0.02"_s);
        m_dispatcher->tracker().setAsking(true);
        QTest::qWait(100);
        QVERIFY(!slow->isFinished());
        m_dispatcher->tracker().setAsking(false);
        QTRY_VERIFY(slow->isFinished());
        QCOMPARE(slow->reply().error->code, ErrorCode::TimedOut);
    }

    void aDroppedRequestEndsTheCommand() {
        const auto slow = started(u"slow"_s);
        m_answer = nullptr;
        QTRY_VERIFY(slow->isFinished());
        QCOMPARE(slow->reply().error->code, ErrorCode::Unavailable);
    }

    void aMoveReportsProgressAndCancelsItsOperation() {
        Scripted& script = scriptOf(*m_session);
        script.finishesOperations = false;
        const auto go = started(u"go"_s);
        const QSignalSpy progress(go.get(), &Invocation::progressed);
        script.operation = u"Go: 1 of 2 ranks there"_s;
        emit m_session->operationChanged();
        QCOMPARE(progress.value(0).value(0).toString(), script.operation);
        go->cancel();
        QCOMPARE(script.calls, QStringList({u"go"_s, u"cancel"_s}));
        QTRY_VERIFY(go->isFinished());
    }

    void completionFollowsTheArguments() {
        const auto complete = [this](const QString& before) {
            return completeLine(m_dispatcher->registry(), before, [](ArgumentKind kind) {
                if (kind == arg::Ranks) {
                    return QStringList{u"group"_s};
                }
                if (kind == arg::Expression) {
                    return QStringList{u"variable"_s};
                }
                if (kind == arg::Location) {
                    return QStringList{u"function"_s};
                }
                return QStringList();
            });
        };
        QVERIFY(complete({}).contains(u"slow"));
        QVERIFY(complete(u"help "_s).contains(u"finish"));
        for (const auto& [before, words] : {std::pair{"slow ", "a b c"},
                                            {"slow a ", ""},
                                            {"b ", "function"},
                                            {"b f rank ", "group"},
                                            {"b f if n > ", "variable"},
                                            {"p n + ", "variable"},
                                            {"wait stopped ", "group"},
                                            {"open ", ""},
                                            {"nonsense ", ""}}) {
            QCOMPARE(complete(QString::fromLatin1(before)).join(u' '), QString::fromLatin1(words));
        }
    }

    void theManualNamesEveryVerb() {
        QFile page(u":/resources/docs/scripting.md"_s);
        QVERIFY(page.open(QIODevice::ReadOnly));
        const QString text = QString::fromUtf8(page.readAll());
        const Registry registry = commandsWithWindow();
        for (const Registry::Entry& command : registry.commands()) {
            QVERIFY2(text.contains(u"`%1`"_s.arg(command->name())), qPrintable(command->name()));
        }
    }

    /// Every verb with random arguments is refused, or runs until it finishes or is cancelled.
    void randomLinesAlwaysFinish() {
        const QStringList words =
            u"0 1 -1 7 all rank \"\" a.c:3 n = not past events contains off x apply bt full var 2-1 3,8 , + -l /x"_s
                .split(u' ');
        const QStringList verbs = standardCommands().names();
        recordMessages(*m_session, 3);
        QRandomGenerator random(34);
        int begun = 0;
        for (int round = 0; round < 3000; ++round) {
            QString text = verbs[round % verbs.size()];
            for (int count = random.bounded(5); count > 0; --count) {
                text += u' ' + words[random.bounded(words.size())];
            }
            const auto line = m_dispatcher->parse(text);
            if (!line || line.value().name == u"list" || line.value().name == u"shell" ||
                line.value().name == u"sources") { // these start a process
                continue;
            }
            const auto invocation = started(text);
            QCoreApplication::processEvents();
            invocation->cancel();
            QCoreApplication::processEvents();
            QVERIFY2(QTest::qWaitFor([&] { return invocation->isFinished(); }), qPrintable(text));
            ++begun;
        }
        QVERIFY(begun > 1000);
    }

    void aLineFromAnEventGetsTheEventsBehindIt() {
        ScriptLine line = m_dispatcher->parse(u"slow"_s).value();
        line.within = std::chrono::seconds(5);
        Invocation invocation(*m_dispatcher, line);
        QEventLoop loop;
        const auto perform = [&] {
            runToEnd(invocation);
            loop.quit();
        };
        QMetaObject::invokeMethod(&loop, perform, Qt::QueuedConnection);
        QMetaObject::invokeMethod(
            &loop, [this] { m_answer(u"late"_s); }, Qt::QueuedConnection);
        loop.exec();
        QCOMPARE(invocation.reply().data()[u"answer"].toString(), u"late"_s);
    }
};

STOPLINE_SUITE(DispatchTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "dispatch_test.moc"

// The command palette, operated by keyboard.
#include "app/window/command_palette.h"
#include "tests/gui/app/window_fixture.h"
#include "tests/gui/suite.h"

#include <QDockWidget>

using namespace Qt::StringLiterals;

class PaletteTest : public WindowFixture {
    Q_OBJECT

    [[nodiscard]] CommandPalette* palette() const { return m_window->findChild<CommandPalette*>(); }
    [[nodiscard]] QLineEdit* entry() const { return palette()->findChild<QLineEdit*>(); }
    [[nodiscard]] QString reply() const { return palette()->findChild<QPlainTextEdit*>()->toPlainText(); }
    [[nodiscard]] QString current() const {
        return palette()->findChild<QTreeView*>()->currentIndex().data().toString();
    }

    void type(const QString& text) {
        if (!m_window) {
            open();
            stop({118, 120});
            m_window->activateWindow();
            QTRY_VERIFY(m_window->isActiveWindow());
        }
        QTest::keyClick(m_window.get(), Qt::Key_P, Qt::ControlModifier | Qt::ShiftModifier);
        QVERIFY(entry()->hasFocus());
        QTest::keyClicks(entry(), text);
        scriptOf(*m_session).calls.clear();
    }

    void enter(const QString& text) {
        type(text);
        QTest::keyClick(entry(), Qt::Key_Return);
    }

  private slots:
    void tabCompletesVariables() {
        for (const QString& name : {u"residual"_s, u"result"_s}) {
            scriptOf(*m_session).variables << mi::Variable{name, u"int"_s, u"1"_s};
        }
        type(u"print 2*r"_s);
        QVERIFY(stopline::test::becomesIdle(*m_window));
        QTest::keyClick(entry(), Qt::Key_Tab);
        QCOMPARE(entry()->text(), u"print 2*res"_s);
        QCOMPARE(reply(), u"residual\nresult"_s);
        QTest::keyClicks(entry(), u"i"_s);
        QTest::keyClick(entry(), Qt::Key_Tab);
        QCOMPARE(entry()->text(), u"print 2*residual"_s);
    }

    void theBestMatchIsFirst_data() {
        QTest::addColumn<QString>("text");
        QTest::addColumn<QString>("first");
        QTest::newRow("verb") << "step"
                              << "step [over|into|out|frame] [N]";
        QTest::newRow("alias") << "n"
                               << "n";
        QTest::newRow("menu item") << "reset"
                                   << "Reset layout";
        QTest::newRow("any order") << "layout res"
                                   << "Reset layout";
        QTest::newRow("menu item that starts with a verb") << "open source"
                                                           << "Open source file…";
        QTest::newRow("line") << "break solver.c:3"
                              << "break solver.c:3";
        QTest::newRow("help") << "heat map"
                              << "View an array";
        QTest::newRow("nothing") << "zzz"
                                 << "";
    }

    void theBestMatchIsFirst() {
        QFETCH(QString, text);
        QFETCH(QString, first);
        type(text);
        QCOMPARE(current(), first);
    }

    void everyVerbIsListed() {
        type({});
        const QAbstractItemModel* rows = palette()->findChild<QTreeView*>()->model();
        const Registry registry = commandsWithWindow();
        for (const Registry::Entry& command : registry.commands()) {
            const QString usage = command->usage.toString().simplified();
            QVERIFY2(rows->match(rows->index(0, 0), Qt::DisplayRole, usage, 1, Qt::MatchExactly).size() == 1,
                     qPrintable(usage));
        }
    }

    void aMenuItemRuns() {
        type(u"Step o"_s);
        QTest::keyClick(entry(), Qt::Key_Down);
        QCOMPARE(current(), u"Step out, all"_s);
        QTest::keyClick(entry(), Qt::Key_Return);
        QCOMPARE(calls(), QStringList{u"stepOut all"_s});
        QVERIFY(palette()->isHidden());
    }

    void aVerbAsksForItsArguments() {
        scriptOf(*m_session).values[u"n"_s] = u"<b>7</b>"_s;
        enter(u"print"_s);
        QCOMPARE(entry()->text(), u"print "_s);
        QTest::keyClicks(entry(), u"n rank 1"_s);
        QTest::keyClick(entry(), Qt::Key_Return);
        QTRY_COMPARE(reply(), u"[1] n = <b>7</b>"_s);
        QTest::keyClick(entry(), Qt::Key_Escape);
        QVERIFY(palette()->isHidden());
    }

    void aRefusalIsExplained() {
        scriptOf(*m_session).whyNot[Verb::Undo] = u"Nothing has been done yet"_s;
        enter(u"undo"_s);
        QTRY_COMPARE(reply(), u"undo: Nothing has been done yet."_s);
        enter(u"Undo"_s);
        QCOMPARE(reply(), u"Not now: Nothing has been done yet"_s);
        QCOMPARE(calls(), QStringList());
    }

    void aPanelComesToTheFront() {
        enter(u"panels break"_s);
        QTRY_VERIFY(!m_window->findChild<QDockWidget*>(u"breakpoints"_s)->visibleRegion().isEmpty());
    }
};

STOPLINE_SUITE(PaletteTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "palette_test.moc"

// Small things of an ordinary day: what comes first, what goes away, and what can be clicked.
#include "app/panels/frames/stack_model.h"
#include "app/panels/frames/variables_dock.h"
#include "app/panels/frames/variables_model.h"
#include "app/source/external_tools.h"
#include "app/source/run_overlay.h"
#include "app/source/source_view.h"
#include "app/widgets/advice.h"
#include "tests/gui/app/window_fixture.h"
#include "tests/gui/suite.h"

#include <QLineEdit>
#include <QPushButton>
#include <QTextBrowser>
#include <QTreeView>

using namespace Qt::StringLiterals;

class EverydayTest : public WindowFixture {
    Q_OBJECT

    QString written(const QString& name, const QByteArray& text) {
        QFile file(m_directory.filePath(name));
        return file.open(QIODevice::WriteOnly) && file.write(text) == text.size() ? file.fileName()
                                                                                  : QString();
    }
    [[nodiscard]] SourceEditor* editor() const { return m_window->sourceView()->currentEditor(); }
    [[nodiscard]] QString variableOrder() const {
        const VariablesModel* rows = m_window->findChild<VariablesDock*>()->model();
        QStringList names;
        for (int row = 0; row + 1 < rows->rowCount(); ++row) {
            names << rows->index(row, VariablesModel::Name).data().toString();
        }
        return names.join(u' ');
    }

  private slots:
    void namedConstantsComeLast_data() {
        QTest::addColumn<QString>("name");
        QTest::addColumn<QByteArray>("text");
        QTest::newRow("Fortran") << "grid.f90"
                                 << QByteArray(
                                        "real, parameter :: k = 1, dx(2) = [1, 2]\nPARAMETER (NX = 4)\n"
                                        "integer :: k, other\nk = nx * dx(1)\n");
        QTest::newRow("C++") << "grid.cpp"
                             << QByteArray("constexpr double dx = f(k, 2);\nstatic constexpr int nx{4};\n"
                                           "const int other = g();\nk = nx * dx;\n");
    }
    void namedConstantsComeLast() {
        QFETCH(QString, name);
        QFETCH(QByteArray, text);
        open();
        standAt(*m_session, written(name, text), {4});
        for (const QString& variable : {u"dx"_s, u"nx"_s, u"other"_s, u"k"_s}) {
            scriptOf(*m_session).variables << mi::Variable{variable, u"int"_s, u"1"_s};
        }
        emit m_session->ranksChanged();
        QTRY_COMPARE(variableOrder(), u"k other dx nx"_s);
    }

    void aLineShowsEachValueOnce() {
        open();
        m_window->sourceView()->openFile(m_source);
        CallNotes notes;
        notes.lines[1].values = {{.name = u"sum"_s, .text = u"6"_s, .earlier = u"1, 3"_s}};
        notes.lines[2].values = {notes.lines[1].values.first(),
                                 {u"sum"_s, u"7"_s, NotedValue::Role::Operand}};
        editor()->overlay().setNotes(notes);
        for (const auto& [line, text] : {std::pair(1, u"sum = 6"_s), std::pair(2, u"sum: 7"_s)}) {
            QCOMPARE(editor()->overlay().piecesOf(line).size(), 1);
            QCOMPARE(editor()->overlay().piecesOf(line).first().text, text);
        }
    }

    void aFunctionUsesTheWidthThatItsLineLeaves() {
        open();
        standAt(*m_session, written(u"a.c"_s, "int a;\n"), {1});
        const QString function = u"exchange_halo_cells"_s;
        scriptOf(*m_session).frames.first().function = function;
        emit m_session->ranksChanged();
        const auto* stack = m_window->findChild<QWidget*>(u"stack"_s)->findChild<QTreeView*>();
        QTRY_COMPARE(stack->model()->rowCount(), 2);
        QVERIFY(stopline::test::becomesIdle(*m_window));
        QVERIFY(stack->columnWidth(StackModel::Function) > 2 * stack->columnWidth(StackModel::Location));
        QVERIFY(stack->columnWidth(StackModel::Location) >
                stack->fontMetrics().horizontalAdvance(u"a.c:1"_s));
    }

    void adviceIsAButton() {
        open();
        const QSignalSpy wanted(m_window->look(), &Look::commandWanted);
        auto* button = m_window->messageBar()->findChild<QPushButton*>();
        emit m_session->message(Severity::Warning, u"The variable `kill` differs."_s, {});
        QVERIFY(button->isHidden());
        emit m_session->message(Severity::Warning, u"Rank 0 may differ."_s,
                                u"Event 2 is exact (`go exact`)."_s);
        QCOMPARE(button->text(), u"Nearest exact place"_s);
        QTest::mouseClick(button, Qt::LeftButton);
        QCOMPARE(wanted.value(0), (QVariantList{u"go"_s, QStringList{u"exact"_s}}));
        QCOMPARE(withAdviceLinks(u"Try `diff`, not `kill`."_s),
                 u"Try <a href='advice:diff'>Comparison</a>, not `kill`."_s);
    }

    void anOfferGoesWhenItsRankIsShownOrRuns() {
        open();
        stop({10, 20, 30});
        emit m_window->look()->otherRankStopped(RankId{1});
        QVERIFY(m_window->messageBar()->isVisible());
        m_window->look()->showRank(RankId{1});
        QVERIFY(m_window->messageBar()->isHidden());
        emit m_window->look()->otherRankStopped(RankId{2});
        QVERIFY(m_window->messageBar()->isVisible());
        scriptOf(*m_session).ranks[2].phase = RankPhase::Running;
        emit m_session->rankChanged(RankId{2});
        QVERIFY(m_window->messageBar()->isHidden());
    }

    void aHighlightGoesWhenTheRankGoesOn() {
        open();
        stop({10});
        emit m_window->look()->callSourceWanted({m_source, 40, {}, {}});
        QVERIFY(editor()->isMarked(40));
        scriptOf(*m_session).ranks[0].phase = RankPhase::Running;
        emit m_session->rankChanged(RankId{0});
        QTRY_VERIFY(!editor()->isMarked(40));
    }

    void aNewLaunchShowsItsProgram() {
        open();
        LaunchSpec launch;
        launch.program = written(u"old.py"_s, "pass\n");
        m_window->setLaunch(launch);
        stop({10});
        launch.program = written(u"new.py"_s, "pass\n");
        m_window->setLaunch(launch);
        emit m_window->look()->executionAt({m_source, 10, {}, {}}, true); // the old job is still there
        QTRY_COMPARE(editor()->file(), launch.program);
    }

    void aCompilersErrorOpensInTheEditor() {
        open();
        QVERIFY(QDir(m_directory.path()).mkdir(u"lib"_s));
        const QString source = written(u"lib/heat.c"_s, "int\n");
        QSettings().setValue("window/editor", u"touch %f.%l"_s);
        BuildDialog dialog(m_directory.path(), m_window.get());
        dialog.show();
        dialog.findChild<QLineEdit*>()->setText(
            u"echo \"make: Entering directory '$PWD/lib'\"; echo 'heat.c:12:3: error: expected a name'; exit 2"_s);
        dialog.findChild<QPushButton*>()->click();
        const auto* output = dialog.findChild<QTextBrowser*>();
        QTRY_VERIFY(
            output->toPlainText().contains(u"heat.c:12:3: error: expected a name\nThe build has failed"));
        QTest::mouseClick(output->viewport(), Qt::LeftButton, {},
                          output->cursorRect(output->document()->find(u"heat"_s)).center());
        QTRY_VERIFY(QFile::exists(source + u".12"_s));
    }
};

STOPLINE_SUITE(EverydayTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "everyday_test.moc"

// The source view and the Array panel show the call and the program of the present moment.
#include "tests/e2e/daily/laptop_window.h"

#include "app/source/run_annotator.h"
#include "app/source/run_overlay.h"

#include <QComboBox>
#include <QDockWidget>

/// A failure prints both values.
#define BECOMES(actual, expected)                                                                            \
    std::ignore = QTest::qWaitFor([&] { return (actual) == (expected); }, 40000);                            \
    QCOMPARE(actual, expected)

class TrueLinesWindowTest : public LaptopWindow {
    Q_OBJECT

    int lineOf(const QString& text) {
        QFile file(m_source);
        const QString whole = file.open(QIODevice::ReadOnly) ? QString::fromUtf8(file.readAll()) : QString();
        return int(whole.left(whole.indexOf(text)).count(u'\n')) + 1;
    }
    QString noteAt(const QString& text) {
        QStringList texts;
        if (editor() != nullptr) {
            for (const RunOverlay::Piece& piece : editor()->overlay().piecesOf(lineOf(text))) {
                texts << piece.text.trimmed();
            }
        }
        return texts.join(u" | ");
    }
    bool allStandIn(const QString& function, int hits) {
        const auto isThere = [&](int rank) {
            return api().ranks().rank(RankId(rank)).location.function.contains(function);
        };
        int all = 0;
        for (const UserBreakpoint& one : api().breakpoints().list()) {
            all += one.hits;
        }
        return idle() && api().ranks().allStopped() && all == hits && isThere(0) && isThere(1);
    }
    void breakAt(const QString& function) {
        const qsizetype count = api().breakpoints().list().size();
        start(u"break "_s + function);
        SOON(api().breakpoints().list().size() > count);
    }

  private slots:
    void showsTheNewCall() {
        prepare(u"first_line.c"_s, u"mpicc -O2"_s);
        start(u"break advance ignore 2"_s);
        click(u"Run"_s);
        SOON(allStandIn(u"advance"_s, 2));
        const auto head = [this] {
            return noteAt(u"void advance"_s) + noteAt(u"{\n    for"_s) + noteAt(u"for (int i"_s);
        };
        SOON(head().contains(u"dt = ") && !m_window->findChild<RunAnnotator*>()->busy());
        QVERIFY2(head().contains(u"dt = 3") && !head().contains(u"dt = 2"), qPrintable(head()));
        QCOMPARE(noteAt(u"+= dt"_s), QString());
    }

    void showsTheLastPass() {
        prepare(u"last_pass.cpp"_s, u"mpicxx -O2"_s);
        start(u"break advance ignore 19"_s);
        click(u"Run"_s);
        SOON(allStandIn(u"advance"_s, 2));
        m_window->look()->showRank(RankId(0));
        start(u"origin a.cells[1762]"_s);
        SOON(idle() && api().ranks().rank(RankId(0)).location.line == lineOf(u"a[m + 1][j] ="_s));
        SOON(noteAt(u"b[m + 1][j] ="_s).contains(u"= 0"));
    }

    void wholeArrayFollowsIntoAnotherMethod() {
        prepare(u"last_pass.cpp"_s, u"mpicxx -O2"_s);
        breakAt(u"copyEdge"_s);
        breakAt(u"advance"_s);
        click(u"Run"_s);
        SOON(allStandIn(u"copyEdge"_s, 2));
        auto* array = named<QDockWidget>(u"array"_s);
        emit m_window->look()->viewWanted(u"array"_s, {});
        array->findChild<QComboBox*>()->setCurrentText(u"Whole array"_s);
        auto* entry = qobject_cast<QLineEdit*>(array->focusProxy());
        entry->setText(u"a.cells[0:42][0:42]"_s);
        QTest::keyClick(entry, Qt::Key_Return);
        const auto* picture = array->findChild<ArrayPicture*>();
        SOON(picture->scan() != nullptr && picture->scan()->range().high == 0);
        int hits = 2;
        for (const QString& function : {u"advance"_s, u"copyEdge"_s}) {
            start(u"continue"_s);
            hits += 2;
            SOON(allStandIn(function, hits));
        }
        SOON(picture->scan() != nullptr && picture->scan()->range().high == 40);
        start(u"continue"_s);
        SOON(allStandIn(u"advance"_s, hits + 2));
        // The next step differs in its values, so an old picture cannot pass.
        start(u"delete 1"_s);
        SOON(api().breakpoints().list().size() == 1);
        start(u"continue"_s);
        SOON(allStandIn(u"advance"_s, 6));
        SOON(picture->scan() != nullptr && picture->scan()->range().high == 120);
    }

    void anotherProgramReplacesTheSource() {
        prepare(u"last_pass.cpp"_s, u"mpicxx -O2"_s);
        BECOMES(editor() != nullptr ? editor()->file() : QString(), m_source);
        m_source = m_folder->filePath(u"first_line.c"_s);
        m_build = u"mpicc -g first_line.c -o other"_s;
        QVERIFY(QFile::copy(QStringLiteral(SOURCES "/first_line.c"), m_source));
        build();
        LaunchSpec launch = api().job().launch();
        launch.program = m_folder->filePath(u"other"_s);
        m_window->setLaunch(launch);
        click(u"Run"_s);
        SOON(api().ranks().retired());
        BECOMES(editor() != nullptr ? editor()->file() : QString(), m_source);
        QCOMPARE(m_window->sourceView()->openCount(), 1);
    }
};

QTEST_MAIN(TrueLinesWindowTest)
#include "window_test.moc"

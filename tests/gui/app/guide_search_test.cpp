// The search in the user guide. The tests take their words from the manual, so they name no page.
#include "app/window/guide.h"
#include "app/window/guide_index.h"
#include "tests/gui/suite.h"

#include <QLineEdit>
#include <QListWidget>
#include <QTest>
#include <QTextBrowser>
#include <QTextDocument>

using namespace Qt::StringLiterals;
using namespace stopline::app;

class GuideSearchTest : public QObject {
    Q_OBJECT

    static QStringList headings(const QList<GuideMatch>& matches) {
        QStringList found;
        std::ranges::transform(matches, std::back_inserter(found), &GuideMatch::heading);
        return found;
    }

    static QString textAt(QTextCursor cursor, qsizetype length) {
        cursor.setPosition(cursor.position() + int(length), QTextCursor::KeepAnchor);
        return cursor.selectedText().toLower();
    }

  private slots:
    void headingsComeBeforePhrasesAndWords() {
        GuideIndex index;
        index.addPage(QUrl(u"a.md"_s), u"A"_s,
                      u"Log of data.\n\n## Phrase\n\nThe **data**\nlog grows.\n\n## Half\n\nOnly data.\n"_s);
        index.addPage(QUrl(u"b.md"_s), u"B"_s, u"# Data logs\n\nSee [this](target.md).\n"_s);
        QCOMPARE(headings(index.find(u" DATA  log"_s)), (QStringList{u"Data logs"_s, u"Phrase"_s, u"A"_s}));
        QCOMPARE(index.find(u"data log"_s).first().page, QUrl(u"b.md"_s));
        QVERIFY(index.find(u"target"_s).isEmpty());
        QVERIFY(index.find(u" "_s).isEmpty());
    }

    void positionsHoldAfterTablesAndCode() {
        const QString page = u"# T\n\n| a | b |\n|---|---|\n| c | |\n\n```\nx\n\ny\n```\n\n- a needle\n"_s;
        GuideIndex index;
        index.addPage({}, {}, page);
        QTextDocument document;
        document.setMarkdown(page);
        QCOMPARE(index.find(u"needle"_s).value(0).position, document.find(u"needle"_s).selectionStart());
    }

    void everyResultShowsItsMatch() {
        Guide guide;
        guide.show();
        auto* field = guide.findChild<QLineEdit*>();
        auto* results = guide.findChild<QListWidget*>(u"guideResults"_s);
        const QString word = u"--log-size"_s;
        QTest::keyClicks(field, word);
        QVERIFY(results->isVisible());
        QVERIFY(results->count() >= 2);
        for (int row = 0; row < results->count(); ++row) {
            QCOMPARE(results->currentRow(), row);
            QCOMPARE(textAt(guide.view()->textCursor(), word.size()), word);
            QVERIFY(guide.view()->viewport()->rect().contains(guide.view()->cursorRect()));
            QCOMPARE(guide.view()->extraSelections().size(), guide.view()->toPlainText().count(word));
            QTest::keyClick(field, Qt::Key_Return);
        }
        QCOMPARE(results->currentRow(), 0);
        QTest::keyClick(field, Qt::Key_Up);
        QCOMPARE(results->currentRow(), results->count() - 1);
    }

    void escapeReturnsToTheContents() {
        Guide guide;
        guide.show();
        QVERIFY(QTest::qWaitForWindowActive(&guide));
        auto* field = guide.findChild<QLineEdit*>();
        auto* contents = guide.findChild<QListWidget*>(u"guidePages"_s);
        guide.view()->setFocus();
        QTest::keySequence(&guide, QKeySequence::Find);
        QVERIFY(field->hasFocus());

        QTest::keyClicks(field, u"deadlock"_s);
        QVERIFY(!contents->isVisible());
        QVERIFY(!guide.view()->extraSelections().isEmpty());
        const QUrl page = guide.view()->source();
        QTest::keyClicks(field, u"qq"_s);
        QTest::keyClick(field, Qt::Key_Return);
        QCOMPARE(guide.findChild<QListWidget*>(u"guideResults"_s)->count(), 0);
        QVERIFY(guide.view()->extraSelections().isEmpty());

        QTest::keyClick(field, Qt::Key_Escape);
        QVERIFY(guide.isVisible() && contents->isVisible());
        QCOMPARE(guide.view()->source(), page);
        QTest::keyClick(field, Qt::Key_Escape);
        QVERIFY(!guide.isVisible());
    }
};

STOPLINE_SUITE(GuideSearchTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "guide_search_test.moc"

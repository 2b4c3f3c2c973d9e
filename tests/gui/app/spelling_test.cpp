// The parsers of script lines and breakpoint commands.
#include "app/batch/script.h"
#include "app/dispatch/line_spelling.h"
#include "app/dispatch/pasted_ranks.h"
#include "app/script/breakpoint_syntax.h"
#include "app/verbs/verbs.h"
#include "tests/gui/suite.h"

#include <QRandomGenerator>
#include <QRegularExpression>
#include <QTest>

using namespace stopline::app;
using namespace Qt::StringLiterals;

class SpellingTest : public QObject {
    Q_OBJECT

  private slots:
    void gdbHabitsAreAccepted() {
        for (const auto& [typed, meant] : {std::pair{"B\ta.c:3\tif\tN > 1 # why", "break a.c:3 if N > 1"},
                                           {"n within 5", "step over within 5"},
                                           {"s", "step into"},
                                           {"STEP OUT", "step out"},
                                           {"WAIT Stopped Workers", "wait stopped Workers"},
                                           {"p c == '#' # x", "print c == '#'"},
                                           {"p \"a\\\" # b\"", "print \"a\\\" # b\""},
                                           {"echo a\t# b", "echo a\t# b"},
                                           {"open #1", "open #1"},
                                           {"expect output contains a # b", "expect output contains a # b"},
                                           {"p/x n", "console p/x n"},
                                           {"p /x n", "console print/x n"},
                                           {"x/2d p", "console x/2d p"},
                                           {"fin", "step out"},
                                           {"cont", "continue"},
                                           {"tb f", "tbreak f"},
                                           {"dis 2", "disable 2"},
                                           {"disp/x n", "display /x n"},
                                           {"disas", "disassemble"},
                                           {"i b", "breakpoints"},
                                           {"i lo", "locals"},
                                           {"info line", "console info line"},
                                           {"n/2", "n/2"},
                                           {"exit 3", "quit 3"}}) {
            QCOMPARE(normalizeLine(standardCommands(), QString::fromLatin1(typed)),
                     QString::fromLatin1(meant));
        }
    }

    void listsOfRanksMayBeTypedLooselyOrPasted() {
        for (const auto& [typed, meant] : std::initializer_list<std::pair<const char*, const char*>>{
                 {"focus 3, 5", "3,5"},
                 {"focus 0-70/2 (36 ranks)", "0-70/2"},
                 {"focus [0-70/2 (36 ranks)]", "0-70/2"},
                 {"group even [0,2]", "even 0,2"},
                 {"gdb 0 , 1 print f(1, 2)", "0,1 print f(1, 2)"},
                 {"events 0 1 20", "0 1 20"},
                 {"print rank rank 3, 5", "rank rank 3,5"},
                 {"break a.c:3 rank 0-70/2 (36 ranks) if f(i, 2)", "a.c:3 rank 0-70/2 if f(i, 2)"},
                 {"print 1 + rank [3]", "1 + rank [3]"},
                 {"log a.c:3 \"at rank 3, 5 more\" rank 1, 2", "a.c:3 \"at rank 3, 5 more\" rank 1,2"},
                 {"echo rank 3, 5", "rank 3, 5"}}) {
            const auto line = parseScriptLine(standardCommands(), QString::fromLatin1(typed), false);
            QVERIFY2(line, typed);
            QCOMPARE(line.value().rest, QString::fromLatin1(meant));
        }
    }

    /// Nothing but spaces, brackets and counts may be removed, and a second pass has nothing left to do.
    void randomListsOfRanksKeepTheirNumbers() {
        const QStringList pieces{u"rank "_s, u"1"_s, u"-3"_s, u"/2"_s, u","_s,
                                 u" "_s,     u"["_s, u"]"_s,  u"\""_s, u"x"_s};
        const std::vector<Argument> arguments{arg::required(arg::Ranks), arg::words(arg::Expression)};
        const QRegularExpression removable(uR"([ \[\]])"_s);
        QRandomGenerator random(54);
        for (int round = 0; round < 5000; ++round) {
            QString text;
            for (int count = random.bounded(12); count > 0; --count) {
                text += pieces[random.bounded(pieces.size())];
            }
            const QString plain = withPlainRankLists(arguments, text);
            QCOMPARE(QString(plain).remove(removable), QString(text).remove(removable));
            QCOMPARE(withPlainRankLists(arguments, plain), plain);
        }
    }

    void everyLineEndCounts() {
        const Script script =
            parseScript(standardCommands(), u"\uFEFF# comment\rrun\r\nwait\rquit\n"_s, false);
        QVERIFY(script.errors.isEmpty());
        QCOMPARE(script.lines.size(), 3);
        QCOMPARE(script.lines.last().number, 4);
    }

    void gdbCommandsWithoutAVerbGetAdvice() {
        QCOMPARE(parseScriptLine(standardCommands(), u"dprintf a.c:3,\"x\""_s, false).error().text,
                 u"gdb's `dprintf` is not a verb. Use `log LOCATION \"MESSAGE\"`."_s);
    }

    /// Each line is a verb, part of a block, the end of one, or an error.
    void randomBlocksLoseNoLine() {
        const QStringList choices{u"commands 1"_s, u"end"_s, u"END # x"_s, u"p n"_s, u"fin/"_s, u"cont"_s};
        QRandomGenerator random(53);
        for (int round = 0; round < 200; ++round) {
            QStringList text;
            for (int count = random.bounded(8); count > 0; --count) {
                text << choices[random.bounded(choices.size())];
            }
            const Script script = parseScript(standardCommands(), text.join(u'\n'), false);
            qsizetype lines = script.errors.size() + script.lines.size() - (script.inBlock ? 2 : 0);
            for (const ScriptLine& line : script.lines) {
                QCOMPARE(line.block != nullptr, line.name == u"commands");
                lines += line.block ? line.block->size() + 1 : 0;
            }
            QCOMPARE(lines, text.size());
        }
    }

    void typosGetSuggestions() {
        QCOMPARE(closestWord(u"pirnt"_s, standardCommands().names()), u"print"_s);
        QCOMPARE(closestWord(u"xyzzy"_s, standardCommands().names()), QString());
    }

    void mutatedCommandsFailOrReadBack() {
        const QStringList seeds{u"log a.c:3 \"if {i} rank 2\" ignore 2 rank 0-3,7 if rank > 1"_s,
                                u"catch send peer 1 tag 7"_s, u"watch a[i].rank rank 1"_s,
                                u"tbreak f(int, char)"_s};
        const QString alphabet = u" \t\"'\\#{}-,:09ai"_s;
        const stopline::replay::RankGroups groups;
        const auto parse = [&](const QString& text) {
            return parseBreakpoint(text.section(u' ', 0, 0), text.section(u' ', 1), groups);
        };
        QRandomGenerator random(1);
        for (int round = 0; round < 4000; ++round) {
            QString text = seeds[round % seeds.size()];
            QCOMPARE(breakpointCommand(parse(text).value()), text);
            for (int edit = 0; edit <= round % 3; ++edit) {
                text.replace(random.bounded(text.size()), random.bounded(3),
                             alphabet[random.bounded(alphabet.size())]);
            }
            const auto spec = parse(normalizeLine(standardCommands(), text));
            if (!spec) {
                QVERIFY(!spec.error().text.isEmpty());
            } else if (!spec.value().location.contains(u'"')) {
                const auto again = parse(breakpointCommand(spec.value()));
                QVERIFY2(again && again.value() == spec.value(), qPrintable(text));
            }
        }
    }
};

STOPLINE_SUITE(SpellingTest) // NOLINT(bugprone-throwing-static-initialization): the factory runs later
#include "spelling_test.moc"

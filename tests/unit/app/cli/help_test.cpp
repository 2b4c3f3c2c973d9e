// --help, the man page, and the errors that lead to them.
#include "app/cli/command_line.h"
#include "app/cli/help_text.h"
#include "app/dispatch/script_line.h"

#include <QRegularExpression>

#include <gtest/gtest.h>

using namespace Qt::StringLiterals;
using namespace stopline::app;

namespace {

CommandLine parsedLine(const QString& words) {
    return parseCommandLine(splitWords(words));
}

std::string usageError(const QString& words) {
    const CommandLine line = parsedLine(words);
    return line.mode == RunMode::Invalid ? line.text.toStdString() : "accepted";
}

QList<Subcommand> allForms() {
    return QList{debuggerCommand()} + subcommandTable();
}

/// The options at the start of the rows of a help text.
QStringList listedOptions(const QString& help) {
    static const QRegularExpression row(u"^  (-[a-z-]+(?:, -[a-z-]+)*)"_s,
                                        QRegularExpression::MultilineOption);
    QStringList names;
    for (const QRegularExpressionMatch& match : row.globalMatch(help)) {
        names += match.captured(1).split(u", "_s);
    }
    return names;
}

TEST(Help, EverySubcommandHasItsOwn) {
    for (const Subcommand& command : allForms()) {
        SCOPED_TRACE(command.name.toStdString());
        const CommandLine help = parsedLine(command.name + u" --help"_s);
        EXPECT_EQ(help.mode, RunMode::Print);
        EXPECT_TRUE(help.text.startsWith(u"Usage: %1 [options]"_s.arg(command.command())));
        EXPECT_EQ(parsedLine(u"help "_s + command.name).text, help.text);
        EXPECT_TRUE(command.name.isEmpty() ||
                    parsedLine(u"help"_s).text.contains(u"\n  %1 "_s.arg(command.name)));
        for (const QString& line : help.text.split(u'\n')) {
            EXPECT_LE(line.size(), 80) << line.toStdString();
        }
    }
    EXPECT_EQ(parsedLine(u"--cli cores -h"_s).text, parsedLine(u"help cores"_s).text);
    EXPECT_EQ(parsedLine(u"help verbs"_s).mode, RunMode::ScriptHelp);
}

TEST(Help, ListsOnlyOptionsThatApply) {
    EXPECT_TRUE(listedOptions(parsedLine(u"open -h"_s).text).contains(u"--rank"));
    EXPECT_FALSE(listedOptions(parsedLine(u"open -h"_s).text).contains(u"--ranks"));
    EXPECT_FALSE(listedOptions(parsedLine(u"attach -h"_s).text).contains(u"--rewind"));
}

TEST(Help, ListsTheOptionsThatTheParsersAccept) {
    QStringList all;
    for (const Subcommand& command : allForms()) {
        all += listedOptions(helpText(command));
    }
    all.removeDuplicates();
    for (const Subcommand& command : allForms()) {
        const QStringList listed = listedOptions(helpText(command));
        // The forms of the debugger share a parser, and `verify` ignores --ignore-sends.
        const bool acceptsMore = listed.contains(u"--cli") || command.name == u"verify";
        for (const QString& option : std::as_const(all)) {
            const bool accepted = !usageError(command.name + u' ' + option).starts_with("Unknown option");
            EXPECT_TRUE(listed.contains(option) ? accepted : acceptsMore || !accepted)
                << command.name.toStdString() << ' ' << option.toStdString();
        }
    }
}

TEST(Help, ExamplesAreValid) {
    for (const Subcommand& command : allForms()) {
        for (const QString& example : command.examples) {
            const QString line = command.name + u' ' + QString(example).replace(u'\'', u'"');
            // These check that their files or processes exist.
            if (command.name != u"attach" && command.name != u"cores" && !example.contains(u"--reference")) {
                EXPECT_EQ(usageError(line.section(u'|', 0, 0)), "accepted") << line.toStdString();
            }
        }
    }
}

TEST(ManPage, MissesNoOption) {
    const QString page = parsedLine(u"help --man"_s).text.replace(uR"(\-)"_s, u"-"_s);
    for (const Subcommand& command : allForms()) {
        const QString start = command.name.isEmpty() ? u".SH OPTIONS\n"_s : u".SS %1\n"_s.arg(command.name);
        const QString rest = page.section(start, 1).section(u"\n.SH "_s, 0, 0);
        const QString section = command.name.isEmpty() ? rest : rest.section(u"\n.SS "_s, 0, 0);
        for (const QString& option : listedOptions(helpText(command))) {
            EXPECT_TRUE(section.contains(uR"(\fB%1\fR)"_s.arg(option)))
                << command.name.toStdString() << ' ' << option.toStdString();
        }
    }
    EXPECT_TRUE(page.contains(uR"(\fB--last\fR \fItime\fR)"_s));
    EXPECT_TRUE(page.contains(u".TP\n\\fB--memory\\fR\n"_s));
    EXPECT_FALSE(page.contains(QRegularExpression(u"[^\\x00-\\x7f]|`"_s)));
}

TEST(UsageErrors, NameTheRightPlaceOfAnOption) {
    EXPECT_EQ(
        usageError(u"--last 60s -n 2 ./app"_s),
        "Unknown option 'last'. It is an option of `stopline record`, `stopline replay`. `stopline --help` "
        "lists the options.");
    EXPECT_EQ(usageError(u"check --timout 5 ./app"_s),
              "Unknown option 'timout'. Did you mean --timeout? `stopline check --help` lists the options.");
    EXPECT_EQ(usageError(u"open a.stopline --zzz"_s),
              "Unknown option 'zzz'. `stopline open --help` lists the options.");
}

TEST(UsageErrors, RecogniseAMistakenSubcommand) {
    EXPECT_TRUE(usageError(u"recrod -n 2 ./app"_s).ends_with("Did you mean `stopline record`?"));
    EXPECT_TRUE(
        usageError(u"-n 2 explain ./app"_s).starts_with("The subcommand must come before the options"));
    EXPECT_EQ(usageError(u"a.stopline"_s),
              "a.stopline is a recording. Open it with `stopline open a.stopline`.");
    EXPECT_EQ(usageError(u"help recrod"_s), "`recrod` is not a subcommand. Did you mean `record`?");
    for (const QString& line : {u"./recrod"_s, u"-n 2 recrod"_s, u"--env PATH=/opt recrod"_s, u"sh"_s,
                                u"--batch script recrod"_s}) {
        EXPECT_EQ(usageError(line), "accepted") << line.toStdString();
    }
}

TEST(UsageErrors, NameOneCause) {
    EXPECT_EQ(usageError(u"record --hang 5 ./app"_s), "--hang needs --until-fail or --last.");
    EXPECT_TRUE(usageError(u"record --last 1s --hang x ./app"_s).ends_with("not `x`."));
    EXPECT_TRUE(usageError(u"export a.stopline"_s).starts_with("export needs --format"));
}

} // namespace

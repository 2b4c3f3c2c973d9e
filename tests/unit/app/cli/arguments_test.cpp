// Words of the command line that are missing, stray or in the wrong place.
#include "app/cli/command_line.h"

#include <gtest/gtest.h>

namespace stopline::app {
namespace {

using namespace Qt::StringLiterals;

std::string notesOfWords(const QString& words) {
    const CommandLine line = parseCommandLine(words.split(u' '));
    return (line.mode == RunMode::Invalid ? line.text : line.notes.join(u'\n')).toStdString();
}

std::string wentToProgram(const std::string& option, const std::string& program) {
    return option + " went to the program, because it follows " + program +
           ". Stopline's own options come before the program";
}

std::string firstSentenceOfError(const QString& words) {
    const CommandLine line = parseCommandLine(words.split(u' '));
    return line.mode == RunMode::Invalid ? line.text.section(u". "_s, 0, 0).section(u';', 0, 0).toStdString()
                                         : "accepted";
}

TEST(MisplacedOptions, AnOptionBehindTheProgramIsReported) {
    EXPECT_EQ(notesOfWords(u"check ./app --memory"_s),
              "--memory went to the program, because it follows ./app. "
              "Stopline's own options come before the program");
    EXPECT_EQ(notesOfWords(u"check mpirun --timeout 9 -n 2 /bin/true --memory"_s),
              wentToProgram("--memory", "/bin/true"));
    EXPECT_EQ(notesOfWords(u"check mpirun -n 2 python3 app.py --memory"_s),
              wentToProgram("--memory", "python3"));
    EXPECT_EQ(notesOfWords(u"check mpirun -n 1 ./a : -n 1 ./b --html=x"_s), wentToProgram("--html", "./b"));
    EXPECT_EQ(notesOfWords(u"check --each-job ./job.sh --deep"_s), wentToProgram("--deep", "./job.sh"));
    EXPECT_EQ(notesOfWords(u"record ./app -o run.stopline"_s), wentToProgram("-o", "./app"));
    EXPECT_EQ(notesOfWords(u"explain ./app -n 8"_s), wentToProgram("-n", "./app"));
    EXPECT_EQ(notesOfWords(u"-n 2 ./app --cli"_s), wentToProgram("--cli", "./app"));
    EXPECT_EQ(notesOfWords(u"serve ./app --name a"_s), wentToProgram("--name", "./app"));
}

TEST(MisplacedOptions, TheProgramsOwnOptionsAreNotReported) {
    for (const QString& words :
         {u"check -- ./app --memory"_s, u"check --memory ./app --cells 9"_s, u"check -np 2 ./app -n 100"_s,
          u"check mpirun -n 2 ./app -n 100 -h 0.1"_s, u"record -o a.stopline ./app --output b"_s}) {
        EXPECT_EQ(notesOfWords(words), "") << words.toStdString();
    }
}

TEST(MisplacedOptions, AnOptionIsNoValue) {
    EXPECT_EQ(notesOfWords(u"record -o -n 1 ./app"_s), "-o needs a value, but the option -n follows it.");
    EXPECT_EQ(parseCommandLine(u"record --launcher-args -n ./app"_s.split(u' ')).mode, RunMode::Record);
}

TEST(MisplacedOptions, AUnitIsNoProgram) {
    EXPECT_EQ(notesOfWords(u"check --timeout 10 min ./app"_s),
              "`min` is not expected here. Write the value as one word: --timeout 10min");
    EXPECT_EQ(notesOfWords(u"--keep=8 GiB ./app"_s),
              "`GiB` is not expected here. Write the value as one word: --keep 8GiB");
    EXPECT_EQ(notesOfWords(u"record --last 1h 30m ./app"_s),
              "`30m` is not expected here. Write the value as one word: --last 1h30m");
    EXPECT_EQ(notesOfWords(u"check --timeout 10 -- min"_s), "");
    EXPECT_EQ(notesOfWords(u"check -n 10 min"_s), "");
}

TEST(Operands, AStrayOneIsNamed) {
    for (const QString& words :
         {u"open a"_s, u"info a"_s, u"verify a"_s, u"diff a b"_s, u"replay --rank 0 a"_s,
          u"export --format chrome -o b a"_s, u"join a"_s, u"runs a"_s, u"mcp"_s, u"dap"_s, u"demo rows"_s}) {
        EXPECT_EQ(firstSentenceOfError(words + u" x y"_s), "`x y` is not expected here")
            << words.toStdString();
    }
    EXPECT_EQ(firstSentenceOfError(u"attach 12 x"_s), "`x` is not a pid");
}

TEST(Operands, AMissingOneIsNamed) {
    for (const QString& words :
         {u"open"_s, u"info"_s, u"verify"_s, u"replay --rank 0"_s, u"export --format chrome -o b"_s}) {
        EXPECT_EQ(firstSentenceOfError(words), "FILE is missing") << words.toStdString();
    }
    EXPECT_EQ(firstSentenceOfError(u"diff a"_s), "BAD is missing");
    EXPECT_EQ(firstSentenceOfError(u"cores ./app"_s), "CORE is missing");
    EXPECT_EQ(firstSentenceOfError(u"attach"_s), "PID is missing");
    EXPECT_EQ(firstSentenceOfError(u"export --format chrome a"_s), "-o is missing");
}

} // namespace
} // namespace stopline::app

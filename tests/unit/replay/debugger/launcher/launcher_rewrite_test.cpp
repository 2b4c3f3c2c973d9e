#include "replay/debugger/launcher/launcher_rewrite.h"
#include "tests/unit/replay/debugger/launcher/split_words.h"

#include <gtest/gtest.h>

#include <random>

namespace {

using namespace stopline::agent;

/// The rewritten command, a bar, and what was taken from it.
std::string rewritten(QStringList (*take)(LauncherCommand&), const char* line) {
    const QStringList words = splitWords(QString::fromUtf8(line)).value();
    LauncherCommand command = parseCommand(words, kindFromName(words.first())).value();
    const QStringList taken = take(command);
    return joinWords(commandWords(command)).toStdString() + " | " + taken.join(u' ').toStdString();
}

TEST(LauncherRewrite, OutputFilesAreTakenFromOptionsOnly) {
    EXPECT_EQ(rewritten(takeOutputFiles, "srun -lo a -eb --output=c --error d -J -o app -o e"),
              "srun -l -J -o app -o e | a b c d");
    EXPECT_EQ(rewritten(takeOutputFiles, "srun --out=a --err b -- app"), "srun app | a b");
    EXPECT_EQ(rewritten(takeOutputFiles, "mpirun --output-filename a --new 1 -- app"),
              "mpirun --new 1 -- app | a");
    EXPECT_EQ(rewritten(takeOutputFiles, "prterun --output tag --output file=a:nocopy app"),
              "prterun --output tag app | a");
    EXPECT_EQ(rewritten(takeOutputFiles, "mpiexec -outfile-pattern a.%r app"), "mpiexec app | a.%r");
}

TEST(LauncherRewrite, VariablesLoseTheirValues) {
    EXPECT_EQ(rewritten(takeVariables, "mpirun -x A=1 -x B app -x n=5 : env -u X C=2 app m=6"),
              "mpirun -x A -x B app -x n=5 : env -u X app m=6 | A=1 C=2");
    EXPECT_EQ(rewritten(takeVariables, "mpiexec -genv A 1 -env B 2 app"), "mpiexec app | A=1 B=2");
    EXPECT_EQ(rewritten(takeVariables, R"(srun '--export=ALL,A="1,2",B=3' app)"),
              R"(srun --export=ALL,A,B app | A="1,2" B=3)");
    EXPECT_EQ(rewritten(takeVariables, "mpirun -mca mca_base_env_list 'A=1;B' app"),
              "mpirun --mca mca_base_env_list 'A;B' app | A=1");
}

TEST(LauncherRewrite, ArbitraryOptionsLeaveTheProgram) {
    const QStringList pool =
        QStringLiteral("- -- -o -lo -x -x= = A=1 --export --export= -genv -mca --output \" ").split(u' ');
    const QStringList program{QStringLiteral("app"), QStringLiteral("A=1")};
    for (unsigned seed = 0; seed < 2000; ++seed) {
        std::mt19937 random(seed);
        LauncherCommand command{
            QStringLiteral("launcher"), static_cast<LauncherKind>(seed % 5), {{{}, program, 0}}};
        while (random() % 5 != 0) {
            command.contexts.first().options << pool.at(static_cast<qsizetype>(random()) % pool.size());
        }
        takeOutputFiles(command);
        takeVariables(command);
        ASSERT_EQ(commandWords(command).last(2), program) << seed;
    }
}

} // namespace

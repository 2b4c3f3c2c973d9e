#include "replay/debugger/launcher/job_script.h"

#include <gtest/gtest.h>

#include <random>

namespace stopline::agent {
namespace {

int lineOfLauncher(const char* script) {
    return findLauncherCall(QString::fromUtf8(script)).value_or(LauncherCall()).line;
}

TEST(JobScript, FindsLaunchersAsCommands) {
    for (const char* script :
         {"mpirun -n 2 ./app", "cd run && /opt/mpi/bin/mpiexec ./app > log 2>&1", "time A=1 srun \\\n ./app",
          "\"$MPIEXEC\" -n \"$N\" \"$APP\"", "${MPIRUN:-mpirun} ./app", "x=$(timeout 60 mpirun ./app)",
          "for n in 1 2; do mpirun -n $n ./app; done", "echo 'a b' | mpirun ./app # it's a test"}) {
        EXPECT_EQ(lineOfLauncher(script), 1) << script;
    }
    EXPECT_EQ(lineOfLauncher("#!/bin/sh\ncat <<END\nmpirun -n 2 app\nEND\nmpirun app"), 5);
}

TEST(JobScript, LeavesWrappersOfRanksAlone) {
    for (const char* script : {"# mpirun -n 2 ./wrap", "echo \"usage; mpirun -n 2 $0\"", "echo 'a; mpirun b'",
                               "which mpirun; exec \"$@\"", "mpirun --version 2>&1", "MPIRUN=mpirun",
                               "[ -z \"$OMPI_COMM_WORLD_RANK\" ] && exec mpirun -n 2 $0"}) {
        EXPECT_EQ(lineOfLauncher(script), 0) << script;
    }
}

TEST(JobScript, RandomTextGivesOnlyLinesThatNameALauncher) {
    const QStringList pieces = QStringLiteral("mpirun,a, , ,\n,\",',#,<<,;,$(,&,\\,=,-,é").split(u',');
    int found = 0;
    for (unsigned seed = 1; seed <= 5000; ++seed) {
        std::minstd_rand random(seed);
        QString script;
        for (unsigned i = 0; i < seed % 40; ++i) {
            script += pieces[qsizetype(random() % std::size_t(pieces.size()))];
        }
        if (const auto call = findLauncherCall(script)) {
            ++found;
            ASSERT_TRUE(script.split(u'\n').value(call->line - 1).contains(u"mpirun")) << seed;
        }
    }
    EXPECT_GT(found, 10);
}

} // namespace
} // namespace stopline::agent

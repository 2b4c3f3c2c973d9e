#include "replay/debugger/job/history/replay_launch.h"

#include <QFileInfo>
#include <QRegularExpression>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// Returns the number that srun's arguments give an option, or 0.
int srunNumber(const QStringList& words, const QString& shortName, const QString& longName) {
    const QRegularExpression option(uR"( (?:-%1 ?|--%2[= ])([0-9]+))"_s.arg(shortName, longName));
    return option.match(words.join(u' ')).captured(1).toInt();
}

} // namespace

ReplayLaunch ReplayLaunch::of(const QStringList& words, const QProcessEnvironment& environment,
                              std::size_t ranks) {
    ReplayLaunch launch{.words = words, .environment = environment};
    if (words.isEmpty() || QFileInfo(words.first()).fileName() != u"srun" ||
        srunNumber(words, u"c"_s, u"cpus-per-task"_s) != 0) {
        return launch;
    }
    // These give the cores of one rank. They also imply --exact, so the step would get no others.
    int coresOfRank = 1;
    for (const QString& name : {u"SLURM_CPUS_PER_TASK"_s, u"SRUN_CPUS_PER_TASK"_s}) {
        coresOfRank = std::max(coresOfRank, environment.value(name).toInt());
        launch.environment.remove(name);
    }
    launch.environment.remove(u"SLURM_TRES_PER_TASK"_s);
    // In an allocation, the step now gets all cores of its nodes. Otherwise srun must ask for them.
    const int tasks = srunNumber(words, u"n"_s, u"ntasks"_s);
    if (tasks != 0 && !environment.contains(u"SLURM_JOB_ID"_s)) {
        const int ranksOfTask = (int(ranks) + tasks - 1) / tasks;
        launch.words << u"--cpus-per-task=%1"_s.arg(ranksOfTask * coresOfRank);
    }
    return launch;
}

} // namespace stopline::replay

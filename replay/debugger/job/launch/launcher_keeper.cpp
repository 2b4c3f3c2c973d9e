#include "replay/debugger/job/launch/launcher_keeper.h"

#include <QProcess>

#include <unistd.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

// The standard input closes when the debugger dies. The working directory belongs to the launcher even if its
// process id is used again. A launcher that was stopped for a save must get its signal to end.
constexpr QStringView kKeeperScript = uR"(cd "/proc/$1" || exit
read -r line
[ -e exe ] && kill -CONT "$1"
for second in 1 2 3 4 5 6 7 8 9 10; do
    case $(readlink exe) in */orterun | *prte) sleep 1 ;; *) exit ;; esac
done
[ -e exe ] && kill -KILL "$1")";

class LauncherKeeper : public QProcess {
  public:
    explicit LauncherKeeper(QProcess& launcher) : QProcess(&launcher) {
        setStandardOutputFile(nullDevice());
        setStandardErrorFile(nullDevice());
        setChildProcessModifier([] { ::setsid(); }); // out of reach of signals to the job
        connect(&launcher, &QProcess::started, this, [this, &launcher] {
            start(u"/bin/sh"_s, {u"-c"_s, kKeeperScript.toString(), u"stopline-keeper"_s,
                                 QString::number(launcher.processId())});
        });
        connect(&launcher, &QProcess::finished, this, &QProcess::kill);
    }
    ~LauncherKeeper() override {
        kill();
        waitForFinished();
    }
    Q_DISABLE_COPY_MOVE(LauncherKeeper)
};

} // namespace

void keepLauncher(QProcess& launcher) {
    new LauncherKeeper(launcher);
}

} // namespace stopline::replay

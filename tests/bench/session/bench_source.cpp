// bench_source [-n RANKS] LOCATION PROGRAM [ARGUMENT...]: steps the ranks (two by default) from a breakpoint
// in the window. It prints the time from a stop to the values in the source, and the time of a step forwards
// and backwards with and without them. The program must reach LOCATION at least 49 times.
#include "app/source/run_annotator.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/look.h"
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"

#include <QApplication>
#include <QDir>
#include <QElapsedTimer>
#include <cstdio>

using namespace stopline;
using namespace stopline::app;

namespace {

qint64 millisecondsUntil(const std::function<bool()>& condition) {
    QElapsedTimer clock;
    clock.start();
    QTimer wake;
    wake.start(2);
    while (!condition()) {
        QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
        if (clock.hasExpired(60'000)) {
            qFatal("the window has not reached the awaited state");
        }
    }
    return clock.elapsed();
}

bool showsValues(SourceEditor* editor) {
    for (int line = 1; editor != nullptr && line <= editor->lines(); ++line) {
        if (!editor->overlay().piecesOf(line).isEmpty()) {
            return true;
        }
    }
    return false;
}

} // namespace

int main(int argc, char** argv) {
    const QApplication application(argc, argv);
    QStringList words = QApplication::arguments();
    int ranks = 2;
    if (words.size() > 2 && words[1] == u"-n") {
        ranks = words[2].toInt();
        words.remove(1, 2);
    }
    if (words.size() < 3 || ranks < 1) {
        std::fputs("usage: bench_source [-n RANKS] LOCATION PROGRAM [ARGUMENT...]\n", stderr);
        return 2;
    }
    replay::Session session;
    const replay::UsesAll api(session.api());
    MainWindow window(api, MainWindow::Memory::None);
    window.show();
    replay::LaunchSpec launch;
    launch.program = words[2];
    launch.arguments = words.mid(3);
    launch.workingDirectory = QDir::currentPath();
    launch.ranks = ranks;
    window.setLaunch(launch);
    int stops = 0;
    QObject::connect(api.events(), &replay::SessionEvents::stopped, &window, [&stops] { ++stops; });
    const auto move = [&](const char* command) {
        stops = 0;
        window.actions()->commands()->start(QString::fromLatin1(command));
        return millisecondsUntil([&] {
            return stops > 0 && api.ranks().allStopped() && api.control().operation().isEmpty() &&
                   !window.look()->stale();
        });
    };
    const auto hasValues = [&window] { return showsValues(window.sourceView()->currentEditor()); };
    api.breakpoints().addAt(words[1]);
    move("run");
    std::map<std::string, std::vector<qint64>> times{{"first values", {millisecondsUntil(hasValues)}}};
    int stepsInScans = 0;
    for (int round = 0; round < 16; ++round) {
        const bool isOn = round % 2 == 0;
        window.findChild<RunAnnotator*>()->actions().first()->setChecked(isOn);
        move("continue");
        if (isOn) {
            times["later values"].push_back(millisecondsUntil(hasValues));
        }
        for (const std::string step : {"step over", "reverse-next"}) {
            move("continue");
            const QDeadlineTimer scanBegins(100);
            millisecondsUntil([&scanBegins] { return scanBegins.hasExpired(); });
            stepsInScans += int(isOn && window.findChild<RunAnnotator*>()->busy());
            times[step + (isOn ? ", switched on" : ", switched off")].push_back(move(step.c_str()));
        }
        move("present");
    }
    for (auto& [name, all] : times) {
        std::ranges::sort(all);
        std::printf("%s: median %lld ms, at most %lld ms\n", name.c_str(), all[all.size() / 2], all.back());
    }
    for (const std::string step : {"step over", "reverse-next"}) {
        const auto median = [&](const char* state) {
            const std::vector<qint64>& all = times.at(step + state);
            return all[all.size() / 2];
        };
        std::printf("%s: the view adds %lld ms (target 100 ms)\n", step.c_str(),
                    median(", switched on") - median(", switched off"));
    }
    std::printf("%d of 16 steps began during a scan\n", stepsInScans);
}

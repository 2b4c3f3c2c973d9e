// Opens a recording in the main window.
//
//   QT_QPA_PLATFORM=offscreen bench_window FILE [FIRST_PICTURE.png]
#include "app/window/main_window.h"
#include "replay/analyses/assembly/session.h"
#include "tests/bench/measure.h"
#include "viewer/widget/diagram_widget.h"

#include <QApplication>
#include <QElapsedTimer>
#include <QTimer>

#include <sys/resource.h>

#include <cstdio>

int main(int argc, char** argv) {
    using namespace stopline;
    QElapsedTimer clock;
    clock.start();
    const QApplication application(argc, argv);
    const QStringList arguments = QApplication::arguments();
    if (arguments.size() < 2) {
        std::puts("usage: bench_window FILE [FIRST_PICTURE.png]");
        return 2;
    }
    replay::Session session;
    app::MainWindow window(replay::UsesAll(session.api()), app::MainWindow::Memory::None);
    window.show();
    const auto* diagram = window.findChild<viewer::DiagramWidget*>();

    qint64 lastTick = 0;
    qint64 longestStall = 0;
    QTimer ticks;
    ticks.callOnTimeout([&] {
        longestStall = std::max(longestStall, clock.elapsed() - lastTick);
        lastTick = clock.elapsed();
    });
    ticks.start(10);
    const auto reach = [&](const char* what, const auto& reached) {
        lastTick = clock.elapsed();
        longestStall = 0;
        while (!reached()) {
            QApplication::processEvents(QEventLoop::WaitForMoreEvents);
        }
        window.repaint();
        rusage usage{};
        getrusage(RUSAGE_SELF, &usage);
        std::printf("%-14s %6lld ms wall %6.0f ms processor, longest stall %3lld ms, peak %4ld MiB\n", what,
                    clock.elapsed(), bench::now() * 1000, std::max(longestStall, clock.elapsed() - lastTick),
                    usage.ru_maxrss / 1024);
    };

    const auto loaded = [&] { return session.api().control.operation().isEmpty(); };
    reach("empty window", loaded);
    session.api().job.openRecording(arguments[1]);
    reach("first picture",
          [&] { return loaded() || (session.api().recording.hasEvents() && !diagram->busy()); });
    if (arguments.size() > 2 && !window.grab().save(arguments[2])) {
        std::puts("the picture cannot be written");
    }
    reach("indexed", loaded);
    reach("summarized", [&] { return !diagram->busy(); });
    if (!session.api().recording.hasEvents()) {
        std::puts("the file cannot be opened, or has no events");
        return 1;
    }
    return 0;
}

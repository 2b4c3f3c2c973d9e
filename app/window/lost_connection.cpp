#include "app/window/lost_connection.h"

#include "app/cli/quit_on_signal.h"
#include "app/cli/rescued_runs.h"
#include "app/panels/status/message_bar.h"
#include "app/widgets/actions.h"
#include "app/widgets/command_launcher.h"
#include "app/widgets/discard_guard.h"
#include "app/window/main_window.h"

#include <QApplication>
#include <QThread>

#include <atomic>
#include <dlfcn.h>

namespace stopline::app {

namespace {

std::atomic<bool> survivesLossOfDisplay{false};

/// Painting would need answers from the server.
void onLossOfDisplay() {
    if (QThread::currentThread() == QCoreApplication::instance()->thread()) {
        for (QWidget* window : QApplication::topLevelWidgets()) {
            window->setUpdatesEnabled(false);
        }
    }
    noteHangUp();
}

} // namespace

void surviveLossOfDisplay() {
    survivesLossOfDisplay = true;
    QObject::connect(qApp, &QCoreApplication::aboutToQuit, [] { survivesLossOfDisplay = false; });
}

bool offerRescuedRuns(MainWindow& window) {
    bool offered = false;
    for (const RescuedRun& run : takeRescuedRuns()) {
        const QString text =
            run.file.isEmpty() ? run.text : run.text + QObject::tr(" It is in %1.").arg(run.file);
        window.session().notices().say(replay::Severity::Info, text); // the bar has room for one
        if (!run.file.isEmpty()) {
            offered = true;
            window.messageBar()->offer(text, QObject::tr("Open the saved run"), [&window, file = run.file] {
                window.actions()->commands()->guard()->confirm(
                    QStringLiteral("open"), [&window, file] { window.session().job().openRecording(file); });
            });
        } else if (!offered) {
            window.messageBar()->offer(text, {}, {});
        }
    }
    return offered;
}

} // namespace stopline::app

struct xcb_connection_t;

/// Qt and Xlib call exit() when libxcb's function reports an error, and Qt has no hook for that. So the
/// program exports this one; see exports.list. Requests on a broken connection do nothing.
extern "C" [[gnu::visibility("default")]] int xcb_connection_has_error(xcb_connection_t* connection) {
    static const auto original = reinterpret_cast<int (*)(xcb_connection_t*)>(
        ::dlsym(::dlopen("libxcb.so.1", RTLD_LAZY), "xcb_connection_has_error"));
    static const xcb_connection_t* const ofWindow = connection; // Qt connects first
    const int error = original(connection);
    if (error == 0 || connection != ofWindow || !stopline::app::survivesLossOfDisplay) {
        return error;
    }
    stopline::app::onLossOfDisplay();
    return 0;
}

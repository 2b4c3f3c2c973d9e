#include "app/window/served_window.h"

#include "app/cli/quit_on_signal.h"
#include "app/serve/run_server.h"
#include "app/widgets/look.h"
#include "app/window/main_window.h"
#include "app/window/window_script.h"
#include "gdbmi/gdb/effect_ban.h"

#include <QLabel>
#include <QStatusBar>

namespace stopline::app {

namespace {

class ServedWindow : public WindowScript {
  public:
    ServedWindow(MainWindow& shown, const CommandLine& line, const std::shared_ptr<RunClaim>& claim)
        : WindowScript(&shown, line.screenshotDirectory),
          m_server(shown.session(), commandsWithWindow(),
                   {.verbose = line.verbose, .window = this, .frontEnd = shown.look()->frontEnd()}, claim) {
        constexpr int kMostPixels = 360;
        const QString title = QObject::tr("Served as %1").arg(line.serve.name);
        auto* label = new QLabel(title);
        label->setTextFormat(Qt::PlainText);
        shown.statusBar()->addPermanentWidget(label);
        QObject::connect(&m_server.performer(), &RequestPerformer::quit, &shown, [&shown] {
            shown.setAttended(false);
            shown.close(); // saves the layout
        });
        QObject::connect(&m_server.performer(), &RequestPerformer::verbStarted, label,
                         [=](const QString& verb) {
                             label->setText(label->fontMetrics().elidedText(
                                 QStringLiteral("%1: %2").arg(title, verb), Qt::ElideRight, kMostPixels));
                         });
    }

    /// A panel evaluates its expression again at each stop, when the ban has ended.
    void showPanel(const QString& name, const QString& text, const QVector<RankId>& ranks) override {
        if (!mi::EffectBan::isActive() || text.isEmpty() || name == u"stacks") {
            WindowScript::showPanel(name, text, ranks);
        }
    }

  private:
    RunServer m_server;
};

} // namespace

Result<std::shared_ptr<WindowLink>> serveWindow(MainWindow& window, const CommandLine& line) {
    std::shared_ptr<WindowLink> served;
    if (!line.serve.name.isEmpty()) {
        const auto claim = RunClaim::take(line.serve.name);
        if (!claim) {
            return claim.error();
        }
        rescueOnTermination();
        served = std::make_shared<ServedWindow>(window, line, claim.value());
    }
    return served;
}

} // namespace stopline::app

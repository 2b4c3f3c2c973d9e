#include "app/window/window_script.h"

#include "app/batch/script_runner.h"
#include "app/dispatch/event_watch.h"
#include "app/panels/frames/variables_dock.h"
#include "app/source/run_annotator.h"
#include "app/source/source_view.h"
#include "app/verbs/trace/analysis_scope.h"
#include "app/verbs/verbs.h"
#include "app/widgets/actions.h"
#include "app/widgets/look.h"
#include "app/window/diagram_tools.h"
#include "app/window/inspection_panels.h"
#include "app/window/main_window.h"
#include "replay/model/output/output_file.h"

#include <QDir>
#include <QDockWidget>
#include <QPixmap>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

WindowScript& windowScriptOf(const Context& c) {
    return dynamic_cast<WindowScript&>(*c.options().window);
}

Task<> awaitWidgets(Context& c, Context::Condition isIdle, std::chrono::seconds most) {
    const EventWatch watch(c, isIdle);
    co_await c.untilAtMost(isIdle, most);
    co_return Unit{};
}

Task<> awaitSettled(Context& c, MainWindow& window) {
    using namespace std::chrono_literals;
    co_await c.sleep(150ms);
    co_await awaitWidgets(
        c, [&] { return !window.look()->stale() && !window.inspection()->busy(); }, 5s);
    co_await c.sleep(250ms); // variables come after the stack
    co_await awaitWidgets(
        c, [&] { return !window.findChild<VariablesDock*>()->reading(); }, 5s);
    co_await awaitWidgets(
        c, [&] { return !window.diagramTools()->busy(); }, 60s);
    co_await awaitWidgets(
        c, [&] { return !window.findChild<RunAnnotator*>()->busy(); }, 15s);
    co_return Unit{};
}

Task<> screenshotVerb(Context& c) {
    co_await awaitSettled(c, windowScriptOf(c).window());
    const QString path = co_await windowScriptOf(c).saveScreenshot(c.line.rest);
    c.reply.set(u"file", path);
    co_return Unit{};
}

Task<> selectVerb(Context& c) {
    const CallRef call = co_await readCall(c.session, c.line.words.at(0), c.line.words.at(1));
    windowScriptOf(c).window().look()->showCall(call, true);
    co_return Unit{};
}

Task<> resizeVerb(Context& c) {
    const QSize size(c.line.words.at(0).toInt(), c.line.words.at(1).toInt());
    if (size.isEmpty()) {
        co_return failure(u"needs a width and a height"_s);
    }
    windowScriptOf(c).window().resize(size);
    co_return Unit{};
}

Task<> axisVerb(Context& c) {
    const Actions* actions = windowScriptOf(c).window().actions();
    const QString& name = c.line.words.first();
    if (name == u"time") {
        actions->axisTime->trigger();
    } else if (name == u"events") {
        actions->axisEvents->trigger();
    } else {
        actions->axisLogical->trigger();
    }
    co_return Unit{};
}

Task<> zoomVerb(Context& c) {
    const AnalysisScope* scope = co_await awaitScope(c);
    co_return failureIfAny(scope->diagram->zoom(c.line.words.first()));
}

Task<> pictureVerb(Context& c) {
    const AnalysisScope* scope = co_await awaitScope(c);
    co_return failureIfAny(scope->diagram->savePicture(c.line.words.first()));
}

Task<> styleVerb(Context& c) {
    windowScriptOf(c).window().setColourStyle(
        c.line.words.first() == u"dark" ? ColourStyle::Dark : ColourStyle::Light, false);
    co_return Unit{};
}

Task<> dockVerb(Context& c) {
    const MainWindow& window = windowScriptOf(c).window();
    auto* dock = window.findChild<QDockWidget*>(c.line.rest);
    if (dock == nullptr) {
        QStringList names;
        for (const auto* one : window.findChildren<QDockWidget*>()) {
            names << one->objectName();
        }
        co_return failure(u"there is no panel %1; there are %2"_s.arg(c.line.rest, names.join(u", "_s)));
    }
    window.inspection()->bringToFront(dock);
    co_return Unit{};
}

} // namespace

Registry commandsWithWindow() {
    Registry registry = standardCommands();
    registry.add({.usage = u"screenshot NAME",
                  .help = u"save the window as NAME.png",
                  .example = u"screenshot deadlock",
                  .arguments = {arg::required(arg::Word)},
                  .needsWindow = true,
                  .handler = screenshotVerb});
    registry.add({.usage = u"select RANK EVENT",
                  .help = u"select a call in the diagram",
                  .example = u"select 0 7",
                  .arguments = {arg::required(arg::Ranks), arg::required(arg::Word)},
                  .needsWindow = true,
                  .handler = selectVerb});
    registry.add({.usage = u"resize WIDTH HEIGHT",
                  .help = u"size of the window in pixels",
                  .example = u"resize 1400 900",
                  .arguments = {arg::required(arg::Word), arg::required(arg::Word)},
                  .needsWindow = true,
                  .handler = resizeVerb});
    registry.add({.usage = u"axis time|events|logical",
                  .help = u"axis of the diagram",
                  .example = u"axis logical",
                  .arguments = {arg::required(arg::Keyword, u"time|events|logical")},
                  .needsWindow = true,
                  .handler = axisVerb});
    registry.add({.usage = u"zoom all|recent|range|FACTOR",
                  .help = u"show the whole run, the last calls or the range, or zoom around the centre",
                  .example = u"zoom all",
                  .arguments = {arg::required(arg::Word, u"all|recent|range")},
                  .waits = true,
                  .needsWindow = true,
                  .whyNot = whyNoHistory,
                  .handler = zoomVerb});
    registry.add({.usage = u"picture FILE",
                  .help = u"save the diagram as .svg, .png or .pdf",
                  .example = u"picture diagram.svg",
                  .arguments = {arg::required(arg::File)},
                  .waits = true,
                  .needsWindow = true,
                  .whyNot = whyNoHistory,
                  .handler = pictureVerb});
    registry.add({.usage = u"style light|dark",
                  .help = u"colours",
                  .example = u"style dark",
                  .arguments = {arg::required(arg::Keyword, u"light|dark")},
                  .needsWindow = true,
                  .handler = styleVerb});
    registry.add(
        {.usage = u"dock NAME",
         .help = u"bring a panel to the front: variables, stack, call, output, openMessages, races, "
                 u"breakpoints,\n"
                 "        history, executions, log, files, calls, matrix, profile, load, findings, origin, "
                 "values, comparison,\n"
                 "        explanation, stacks, threads, across, array or console",
         .example = u"dock findings",
         .arguments = {arg::required(arg::Word)},
         .needsWindow = true,
         .handler = dockVerb});
    return registry;
}

void settleWindow(MainWindow* window) {
    Registry registry;
    registry.add({.usage = u"settle", .help = {}, .handler = [window](Context& c) {
                      return awaitSettled(c, *window);
                  }});
    Dispatcher dispatcher(window->session(), registry, {.frontEnd = window->look()->frontEnd()});
    Invocation settling(dispatcher, dispatcher.line(u"settle"_s));
    runToEnd(settling);
}

WindowScript::WindowScript(MainWindow* window, const QString& directory)
    : m_window(window), m_directory(directory.isEmpty() ? QDir::currentPath() : directory) {}

Result<QString> WindowScript::saveScreenshot(const QString& name) {
    if (!QDir().mkpath(m_directory)) {
        return failure(u"%1 cannot be made"_s.arg(m_directory));
    }
    const QString path = QDir(m_directory).absoluteFilePath(name + u".png"_s);
    if (const Status written =
            replay::writeOutput(path, replay::kPictureOutput,
                                [this](QIODevice& file) { return m_window->grab().save(&file, "png"); });
        !written) {
        return failure(u"%1 cannot be written: %2"_s.arg(path, written.error().text));
    }
    m_pictures << path;
    return path;
}

void WindowScript::showPanel(const QString& name, const QString& text, const QVector<RankId>& ranks) {
    m_window->inspection()->open(name, text, ranks);
}

ScriptedDiagram& WindowScript::diagram() {
    return *m_window->diagramTools();
}

void WindowScript::mapSources(const QString& from, const QString& to) {
    m_window->sourceView()->mapSources(from, to);
}

} // namespace stopline::app

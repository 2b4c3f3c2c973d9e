#include "app/window/window_script.h"

#include "app/window/diagram_tools.h"
#include "viewer/widget/diagram_widget.h"
#include "app/widgets/actions.h"
#include "app/panels/diagram_pane.h"
#include "app/widgets/look.h"
#include "app/window/main_window.h"
#include "app/source/source_view.h"
#include "app/window/inspection_panels.h"

#include <QDeadlineTimer>
#include <QDir>
#include <QDockWidget>
#include <QEventLoop>
#include <QPixmap>
#include <QTimer>

namespace stopline::app {

void settleWindow(MainWindow* window) {
    const auto spin = [](int ms) {
        QEventLoop loop;
        QTimer::singleShot(ms, &loop, &QEventLoop::quit);
        loop.exec();
    };
    const QDeadlineTimer deadline(5000);
    do {
        spin(150);
    } while ((window->look()->stale() || window->inspection()->busy()) && !deadline.hasExpired());
    spin(250); // variables come after the stack
    for (const QDeadlineTimer patience(60'000); window->diagramTools()->busy() && !patience.hasExpired();) {
        spin(20);
    }
}

WindowScript::WindowScript(MainWindow* window, const QString& directory, QObject* parent)
    : QObject(parent), m_window(window), m_directory(directory.isEmpty() ? QDir::currentPath() : directory) {}

QString WindowScript::screenshot(const QString& name) {
    if (!QDir().mkpath(m_directory)) {
        return tr("%1 cannot be made").arg(m_directory);
    }
    settleWindow(m_window);
    const QString path = QDir(m_directory).absoluteFilePath(name + QStringLiteral(".png"));
    if (!m_window->grab().save(path)) {
        return tr("%1 cannot be written").arg(path);
    }
    m_pictures << path;
    return {};
}

QString WindowScript::select(replay::CallRef call) {
    m_window->look()->selectCall(call, true);
    return {};
}

QString WindowScript::resize(int width, int height) {
    m_window->resize(width, height);
    return {};
}

QString WindowScript::axis(const QString& name) {
    Actions* actions = m_window->actions();
    if (name == QLatin1StringView("time")) {
        actions->axisTime->trigger();
    } else if (name == QLatin1StringView("events")) {
        actions->axisEvents->trigger();
    } else if (name == QLatin1StringView("logical")) {
        actions->axisLogical->trigger();
    } else {
        return tr("time, events or logical, not `%1`").arg(name);
    }
    return {};
}

QString WindowScript::style(const QString& name) {
    if (name != QLatin1StringView("light") && name != QLatin1StringView("dark")) {
        return tr("light or dark, not `%1`").arg(name);
    }
    m_window->setColourStyle(name == QLatin1StringView("dark") ? ColourStyle::Dark : ColourStyle::Light,
                             false);
    return {};
}

void WindowScript::inspect(const QString& verb, const QString& text, const QVector<RankId>& ranks) {
    m_window->inspection()->open(verb, text, ranks);
}

ScriptedDiagram* WindowScript::diagram() {
    return m_window->diagramTools();
}

void WindowScript::mapSources(const QString& from, const QString& to) {
    m_window->sourceView()->mapSources(from, to);
}

QString WindowScript::dock(const QString& name) {
    auto* dock = m_window->findChild<QDockWidget*>(name);
    if (dock == nullptr) {
        QStringList names;
        for (const auto* one : m_window->findChildren<QDockWidget*>()) {
            names << one->objectName();
        }
        return tr("there is no panel %1; there are %2").arg(name, names.join(QStringLiteral(", ")));
    }
    dock->show();
    dock->raise();
    return {};
}

} // namespace stopline::app

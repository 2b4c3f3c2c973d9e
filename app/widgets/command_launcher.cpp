#include "app/widgets/command_launcher.h"

#include "app/verbs/verbs.h"

namespace stopline::app {

CommandLauncher::CommandLauncher(replay::UsesAll session, QObject* parent)
    : QObject(parent),
      m_dispatcher(session, standardCommands(), {.interactive = true, .keepsStopAtStart = true}) {}

ScriptLine CommandLauncher::lineOf(const QString& command) const {
    return m_dispatcher.line(command.section(u' ', 0, 0), command.section(u' ', 1));
}

void CommandLauncher::start(const QString& command) {
    const ScriptLine line = lineOf(command);
    auto* invocation = new Invocation(m_dispatcher, line, &m_invocations);
    connect(invocation, &Invocation::finished, invocation, &QObject::deleteLater);
    // One that still waits, such as a step into a deadlock, has been overtaken.
    if (Invocation* previous = std::exchange(m_latest[line.name], invocation)) {
        previous->deleteLater();
    }
    invocation->start();
}

QString CommandLauncher::whyNot(const QString& command) {
    return m_dispatcher.whyNot(lineOf(command));
}

} // namespace stopline::app

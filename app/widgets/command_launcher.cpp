#include "app/widgets/command_launcher.h"

#include "app/verbs/verbs.h"
#include "app/widgets/discard_guard.h"
#include "app/widgets/failure_sentence.h"

namespace stopline::app {

CommandLauncher::CommandLauncher(replay::UsesAll session, const std::shared_ptr<FrontEndState>& frontEnd,
                                 DiscardGuard* guard, QObject* parent)
    : QObject(parent), m_dispatcher(session, standardCommands(),
                                    {.interactive = true, .keepsStopAtStart = true, .frontEnd = frontEnd}),
      m_guard(guard) {}

ScriptLine CommandLauncher::lineOf(const QString& command) const {
    return m_dispatcher.line(command.section(u' ', 0, 0), command.section(u' ', 1));
}

void CommandLauncher::start(const QString& command) {
    launch(lineOf(command));
}

void CommandLauncher::start(const QString& verb, const QStringList& words) {
    ScriptLine line = m_dispatcher.line(verb, words.join(u' '));
    line.words = words;
    launch(line);
}

void CommandLauncher::launch(const ScriptLine& line) {
    m_guard->confirm(line.name, [this, line] { invoke(line); });
}

void CommandLauncher::invoke(const ScriptLine& line) {
    auto* invocation = new Invocation(m_dispatcher, line, &m_invocations);
    connect(invocation, &Invocation::finished, invocation, &QObject::deleteLater);
    connect(invocation, &Invocation::finished, this, [this, invocation, verb = line.name] {
        report(invocation, {});
        emit replied(verb, invocation->reply());
    });
    connect(invocation, &Invocation::progressed, this,
            [this, invocation](const QString& text) { report(invocation, text); });
    // One that still waits, such as a step into a deadlock, has been overtaken.
    if (Invocation* previous = std::exchange(m_latest[line.name], invocation)) {
        previous->disconnect(this);
        report(previous, {});
        previous->deleteLater();
    }
    // The session announces the failures of its operations. A command that is refused at once may have none.
    bool announced = false;
    const QObject listener;
    replay::SessionEvents* events = m_dispatcher.session().events();
    connect(events, &replay::SessionEvents::operationFinished, &listener, [&announced] { announced = true; });
    connect(events, &replay::SessionEvents::message, &listener, [&announced] { announced = true; });
    invocation->start();
    if (const auto& error = invocation->reply().error; invocation->isFinished() && error && !announced) {
        m_dispatcher.session().notices().say(replay::Severity::Warning,
                                             failureSentence(line.name, error->text));
    }
}

void CommandLauncher::report(Invocation* invocation, const QString& text) {
    if (text.isEmpty() && m_reporting != invocation) {
        return;
    }
    m_reporting = text.isEmpty() ? nullptr : invocation;
    m_progress = text;
    emit progressChanged();
}

void CommandLauncher::cancel() {
    if (m_reporting && m_dispatcher.session().control().operation().isEmpty()) {
        m_reporting->cancel();
    } else {
        start(QStringLiteral("cancel"));
    }
}

bool CommandLauncher::isAtWork(const QString& verb) const {
    const Invocation* latest = m_latest.value(verb);
    return latest != nullptr && !latest->isFinished();
}

QString CommandLauncher::whyNot(const QString& command) {
    return m_dispatcher.whyNot(lineOf(command));
}

} // namespace stopline::app

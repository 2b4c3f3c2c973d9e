#include "app/dispatch/dispatcher.h"

#include "app/dispatch/context.h"
#include "app/dispatch/front_end_state.h"

namespace stopline::app {

Dispatcher::Dispatcher(replay::UsesAll session, Registry registry, DispatchOptions options)
    : m_session(session), m_registry(std::move(registry)), m_options(std::move(options)), m_tracker(session) {
    if (!m_options.frontEnd) {
        m_options.frontEnd = std::make_shared<FrontEndState>(*session.events());
    }
}

Result<ScriptLine> Dispatcher::parse(const QString& text, VerbHelp help) const {
    return parseScriptLine(m_registry, text, m_options.window != nullptr, help);
}

ScriptLine Dispatcher::line(const QString& verb, const QString& rest) const {
    const Registry::Entry command = m_registry.find(verb);
    if (!command) {
        qFatal("The verb `%s` is not declared.", qPrintable(verb));
    }
    return makeScriptLine(command, rest);
}

QString Dispatcher::whyNot(const ScriptLine& line) {
    if (line.command->needsWindow && m_options.window == nullptr) {
        return QStringLiteral("needs the window");
    }
    return line.command->whyNot ? line.command->whyNot(Context(*this, line)) : QString();
}

} // namespace stopline::app

#include "app/dispatch/registry.h"

namespace stopline::app {

void Registry::add(Command command) {
    const auto unused = [this](const QString& name) {
        if (m_byName.contains(name) || m_aliases.contains(name)) {
            qFatal("The verb `%s` is declared twice.", qPrintable(name));
        }
        return name;
    };
    const Entry entry = m_commands.emplace_back(std::make_shared<const Command>(std::move(command)));
    m_byName.insert(unused(entry->name()), entry);
    for (const Alias& alias : entry->aliases) {
        m_aliases.insert(unused(alias.name.toString()),
                         QString(entry->name() + u' ' + alias.arguments.toString()).trimmed());
    }
}

QStringList Registry::names() const {
    QStringList names;
    for (const Entry& command : m_commands) {
        if (!command->needsWindow) {
            names << command->name();
        }
    }
    return names;
}

} // namespace stopline::app

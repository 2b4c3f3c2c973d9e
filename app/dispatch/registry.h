#pragma once

#include "app/dispatch/command.h"

#include <QMap>

#include <memory>

namespace stopline::app {

/// The declared commands, in the order of the help. Copies share the declarations. Each Dispatcher has its
/// own copy.
class Registry {
  public:
    using Entry = std::shared_ptr<const Command>;

    /// A name or alias that is already taken is a fatal programming error.
    void add(Command command);

    [[nodiscard]] const std::vector<Entry>& commands() const { return m_commands; }
    /// Finds a command by its documented name. Returns null if there is none.
    [[nodiscard]] Entry find(const QString& name) const { return m_byName.value(name); }
    /// Returns the verbs that work without the window.
    [[nodiscard]] QStringList names() const;
    /// Returns each alias with its expansion, such as "step over" for "n".
    [[nodiscard]] const QMap<QString, QString>& aliases() const { return m_aliases; }

  private:
    std::vector<Entry> m_commands;
    QMap<QString, Entry> m_byName;
    QMap<QString, QString> m_aliases;
};

} // namespace stopline::app

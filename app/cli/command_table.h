// The subcommands of stopline with their options. The parsers, --help and the man page all use this table.
#pragma once

#include <QCommandLineOption>
#include <QList>
#include <QStringList>

namespace stopline::app {

struct OptionGroup {
    QString title;
    QList<QCommandLineOption> options;
};

struct Subcommand {
    QString name;     ///< empty for the debugger itself
    QString task;     ///< its heading in the list of subcommands
    QString operands; ///< what follows the options
    QString summary;  ///< the rest of its line in the list of subcommands
    QStringList paragraphs;
    QStringList examples; ///< without "stopline"
    QList<OptionGroup> groups;

    /// "stopline" or "stopline record"
    [[nodiscard]] QString command() const;
    [[nodiscard]] QList<QCommandLineOption> options() const;
    /// Its operands are a program or a launcher, with their arguments.
    [[nodiscard]] bool takesJob() const;
};

/// The debugger without a subcommand.
[[nodiscard]] const Subcommand& debuggerCommand();
/// Subcommands with the same task are adjacent.
[[nodiscard]] const QList<Subcommand>& subcommandTable();
/// Null if there is none of this name.
[[nodiscard]] const Subcommand* findSubcommand(const QString& name);

/// The events that `stopline info` searches by default. They take about 300 MB.
inline constexpr quint64 kInfoEvents = 4'000'000;

} // namespace stopline::app

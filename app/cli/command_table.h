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
    QString name;     ///< It is empty for the debugger itself.
    QString task;     ///< Its heading in the list of subcommands.
    QString operands; ///< The words that follow the options.
    QString summary;  ///< The rest of its line in the list of subcommands.
    QStringList paragraphs;
    QStringList examples; ///< The examples omit the word "stopline".
    QList<OptionGroup> groups;

    /// Returns "stopline" with the subcommand, as in "stopline record".
    [[nodiscard]] QString command() const;
    [[nodiscard]] QList<QCommandLineOption> options() const;
    /// Returns true if its operands are a program or a launcher, with their arguments.
    [[nodiscard]] bool takesJob() const;
};

/// Returns the debugger without a subcommand.
[[nodiscard]] const Subcommand& debuggerCommand();
/// Subcommands with the same task are adjacent.
[[nodiscard]] const QList<Subcommand>& subcommandTable();
/// Returns null if there is none of this name.
[[nodiscard]] const Subcommand* findSubcommand(const QString& name);

/// The events that `stopline info` searches by default. They take about 300 MB.
inline constexpr quint64 kInfoEvents = 4'000'000;

} // namespace stopline::app

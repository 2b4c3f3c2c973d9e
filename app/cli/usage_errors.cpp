#include "app/cli/usage_errors.h"

#include "app/cli/command_line.h"
#include "app/cli/help_text.h"
#include "app/dispatch/line_spelling.h"
#include "app/script/quantities.h"
#include "app/verbs/verbs.h"
#include "replay/debugger/launcher/launcher.h"

#include <QDir>
#include <QStandardPaths>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

QStringList optionNamesOf(const Subcommand& command) {
    QStringList names;
    for (const QCommandLineOption& option : command.options()) {
        names += option.names();
    }
    return names;
}

bool takesValue(const Subcommand& command, const QString& name) {
    return std::ranges::any_of(command.options(), [&name](const QCommandLineOption& option) {
        return option.names().contains(name) && !option.valueName().isEmpty();
    });
}

QString closestSubcommand(const QString& word) {
    QStringList names;
    for (const Subcommand& command : subcommandTable()) {
        names << command.name;
    }
    return closestWord(word, names);
}

QString unknownOptionHint(const QString& name, const Subcommand& command) {
    QStringList owners;
    for (const Subcommand& other : QList{debuggerCommand()} + subcommandTable()) {
        if (optionNamesOf(other).contains(name)) {
            owners << u"`%1`"_s.arg(other.command());
        }
    }
    if (!owners.isEmpty()) {
        return u" It is an option of %1."_s.arg(owners.join(u", "));
    }
    const QString meant = name.size() > 2 ? closestWord(name, optionNamesOf(command)) : QString();
    return meant.isEmpty() ? QString() : u" Did you mean %1?"_s.arg(optionSpelling(meant));
}

/// Each entry is a program with its arguments. It is empty if the launcher's command line is not understood.
QList<QStringList> programsOf(const replay::LaunchSpec& launch) {
    if (launch.command.isEmpty()) {
        return {QStringList{launch.program} + launch.arguments};
    }
    if (!isLauncherName(launch.command.first())) { // This command starts the jobs itself.
        return {launch.command};
    }
    QList<QStringList> programs;
    if (const auto parsed = agent::parseCommand(launch.command, agent::kindFromWords(launch.command))) {
        for (const agent::AppContext& context : parsed.value().contexts) {
            programs << context.program;
        }
    }
    return programs;
}

/// Returns the spellings of the options that the user may have wanted, and has not given to the command.
QStringList spellingsOfUnsetOptions(const QCommandLineParser& parser, const Subcommand& command,
                                    const replay::LaunchSpec& launch) {
    QStringList spellings;
    for (const QCommandLineOption& option : command.options()) {
        const bool launcherHasRanks = !launch.command.isEmpty() && option.names().contains(u"n");
        const bool isGiven = std::ranges::any_of(
            option.names(), [&parser](const QString& name) { return parser.optionNames().contains(name); });
        if (isGiven || launcherHasRanks) {
            continue;
        }
        for (const QString& name : option.names()) {
            spellings << u"--"_s + name;
            if (name == u"n" || name == u"np" || name == u"o") { // Programs often have an -h of their own.
                spellings << u'-' + name;
            }
        }
    }
    return spellings;
}

} // namespace

QString optionErrorText(const QCommandLineParser& parser, const Subcommand& command) {
    const QStringList unknown = parser.unknownOptionNames();
    // The words after an unknown option may be its value or the program's, so only the first one counts.
    const QString problem = unknown.isEmpty() ? parser.errorText()
                                              : u"Unknown option '%1'."_s.arg(unknown.first()) +
                                                    unknownOptionHint(unknown.first(), command);
    return problem + u" `%1 --help` lists the options."_s.arg(command.command());
}

QString foreignOptionText(const QCommandLineParser& parser, const Subcommand& command) {
    const QStringList own = optionNamesOf(command);
    for (const QString& name : parser.optionNames()) {
        if (!own.contains(name)) {
            return u"Unknown option '%1'.%2 `%3 --help` lists the options."_s.arg(
                name, unknownOptionHint(name, command), command.command());
        }
    }
    return {};
}

QString swallowedOptionText(const QCommandLineParser& parser, const Subcommand& command,
                            const QStringList& arguments) {
    const QStringList own = optionNamesOf(command);
    const auto isOwnOption = [&own](const QString& word) {
        return word.startsWith(u'-') && own.contains(word.mid(word.startsWith(u"--") ? 2 : 1));
    };
    for (const QString& name : parser.optionNames()) {
        if (name == u"launcher-args" || !takesValue(command, name)) {
            continue;
        }
        const QString value = parser.values(name).value(0);
        if (isOwnOption(value) && arguments.contains(value)) {
            return u"%1 needs a value, but the option %2 follows it."_s.arg(optionSpelling(name), value);
        }
    }
    return {};
}

QString strayUnitText(const QCommandLineParser& parser, const Subcommand& command,
                      const QStringList& arguments) {
    const QString unit = parser.positionalArguments().value(0);
    const QString previous = arguments.value(arguments.size() - parser.positionalArguments().size() - 1);
    if (unit.isEmpty() || parser.optionNames().isEmpty() || QFileInfo::exists(unit) ||
        !QStandardPaths::findExecutable(unit).isEmpty()) {
        return {};
    }
    const QString name = parser.optionNames().last();
    for (const QCommandLineOption& option : command.options()) {
        const QString kind = option.valueName();
        if (!option.names().contains(name) || kind.isEmpty() || !previous.endsWith(parser.value(option))) {
            continue;
        }
        const QString whole = parser.value(option) + u' ' + unit;
        const bool isTime = kind == u"seconds" || kind == u"time";
        if ((isTime && readDuration(whole, BareNumber::IsRefused)) || (kind == u"size" && readSize(whole))) {
            return u"`%1` is not expected here. Write the value as one word: %2 %3"_s.arg(
                unit, optionSpelling(name), parser.value(option) + unit);
        }
    }
    return {};
}

QStringList misplacedOptionNotes(const QCommandLineParser& parser, const Subcommand& command,
                                 const QStringList& arguments, const replay::LaunchSpec& launch) {
    if (arguments.contains(u"--"_s)) {
        return {};
    }
    const QStringList spellings = spellingsOfUnsetOptions(parser, command, launch);
    QStringList notes;
    for (const QStringList& words : programsOf(launch)) {
        for (const QString& word : words.mid(1)) {
            if (const QString option = word.section(u'=', 0, 0); spellings.contains(option)) {
                notes << u"%1 went to the program, because it follows %2. "
                         u"Stopline's own options come before the program"_s.arg(option, words.first());
            }
        }
    }
    notes.removeDuplicates();
    return notes;
}

QString operandErrorText(const QStringList& words, QStringView operands, const QString& advice) {
    const QList<QStringView> names = operands.split(u' ', Qt::SkipEmptyParts);
    if (words.size() > names.size()) {
        return u"`%1` is not expected here. %2"_s.arg(words.mid(names.size()).join(u' '), advice);
    }
    if (words.size() < names.size() && !names.at(words.size()).startsWith(u'[')) {
        return u"%1 is missing. %2"_s.arg(names.at(words.size()), advice);
    }
    return {};
}

QString unknownTopicText(const QString& topic) {
    if (const QString meant = closestSubcommand(topic); !meant.isEmpty()) {
        return u"`%1` is not a subcommand. Did you mean `%2`?"_s.arg(topic, meant);
    }
    const QString verb = closestWord(topic, standardCommands().names());
    return u"`%1` is neither a subcommand nor a verb. "_s.arg(topic) +
           (verb.isEmpty() ? u"`stopline help` and `stopline help verbs` list them."_s
                           : u"Did you mean `%1`?"_s.arg(verb));
}

QString mistakenSubcommandText(const replay::LaunchSpec& launch, bool ranksGiven) {
    const QString& word = launch.program;
    if (word.endsWith(u".stopline") && !QFileInfo(word).isExecutable()) {
        return u"%1 is a recording. Open it with `stopline open %1`."_s.arg(word);
    }
    const bool setsPath =
        std::ranges::any_of(launch.environment, [](const auto& one) { return one.first == u"PATH"; });
    if (word.isEmpty() || word.contains(u'/') || setsPath ||
        QFileInfo(QDir(launch.workingDirectory), word).isFile() ||
        !QStandardPaths::findExecutable(word).isEmpty()) {
        return {};
    }
    if (findSubcommand(word) != nullptr && (!ranksGiven || !launch.arguments.isEmpty())) {
        return u"The subcommand must come before the options: stopline %1 [options] …"_s.arg(word);
    }
    // With -n, the word names a program, which may exist only on the hosts of the job.
    const QString meant = ranksGiven ? QString() : closestSubcommand(word);
    return meant.isEmpty()
               ? QString()
               : u"`%1` is neither a subcommand nor a program in PATH or the working directory. Did "
                 u"you mean `stopline %2`?"_s.arg(word, meant);
}

} // namespace stopline::app

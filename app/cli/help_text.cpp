#include "app/cli/help_text.h"

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr qsizetype kHelpWidth = 80;
constexpr qsizetype kHelpColumn = 26;

/// Appends the words to `line`. Further lines start at the column where the first word starts.
QString filledLines(QString line, const QString& text) {
    const qsizetype indent = line.size();
    QString lines;
    for (const QString& word : text.split(u' ')) {
        if (line.size() > indent && line.size() + 1 + word.size() > kHelpWidth) {
            lines += std::exchange(line, QString(indent, u' ')) + u'\n';
        }
        line += line.size() > indent ? u' ' + word : word;
    }
    return lines + line + u'\n';
}

QString helpRow(const QString& term, const QString& text) {
    const QString left = u"  "_s + term;
    return left.size() + 2 <= kHelpColumn ? filledLines(left.leftJustified(kHelpColumn), text)
                                          : left + u'\n' + filledLines(QString(kHelpColumn, u' '), text);
}

QString optionRow(const QCommandLineOption& option) {
    QStringList names = option.names();
    std::ranges::transform(names, names.begin(), optionSpelling);
    const QString value = option.valueName().isEmpty() ? QString() : u" <%1>"_s.arg(option.valueName());
    return helpRow(names.join(u", ") + value, option.description());
}

QString subcommandList() {
    QString text;
    QString task;
    for (const Subcommand& command : subcommandTable()) {
        if (std::exchange(task, command.task) != command.task) {
            text += u"\n%1:\n"_s.arg(task);
        }
        text += helpRow(command.name + u' ' + command.operands, command.summary);
    }
    return text + u"\nThe options below are those of the debugger.\n"_s;
}

} // namespace

QString optionSpelling(const QString& name) {
    return (name.size() == 1 ? u"-"_s : u"--"_s) + name;
}

QStringList helpParagraphs(const Subcommand& command) {
    QStringList paragraphs = command.paragraphs;
    if (command.takesJob()) {
        paragraphs
            << u"JOB is a program with its arguments, or the whole command line of a launcher such as mpirun "
               u"or srun. Put the options of Stopline before it."_s;
    }
    return paragraphs;
}

QList<QCommandLineOption> visibleOptions(const OptionGroup& group) {
    QList<QCommandLineOption> options = group.options;
    options.removeIf([](const QCommandLineOption& one) {
        return one.flags().testFlag(QCommandLineOption::HiddenFromHelp);
    });
    return options;
}

QString helpText(const Subcommand& command) {
    const bool isDebugger = command.name.isEmpty();
    QString text = u"Usage: %1 [options] %2"_s.arg(command.command(), command.operands).trimmed() + u'\n';
    if (isDebugger) {
        text += u"       stopline SUBCOMMAND [options] …\n"_s;
    }
    for (const QString& paragraph : helpParagraphs(command)) {
        text += u'\n' + filledLines({}, paragraph);
    }
    if (!command.examples.isEmpty()) {
        text += u"\nExamples:\n"_s;
    }
    for (const QString& example : command.examples) {
        text += u"  "_s + u"%1 %2"_s.arg(command.command(), example).trimmed() + u'\n';
    }
    if (isDebugger) {
        text += subcommandList();
    }
    for (const OptionGroup& group : command.groups) {
        text += u"\n%1:\n"_s.arg(group.title);
        for (const QCommandLineOption& option : visibleOptions(group)) {
            text += optionRow(option);
        }
    }
    return text;
}

} // namespace stopline::app

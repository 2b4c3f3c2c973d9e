#include "app/cli/man_page.h"

#include "app/cli/help_text.h"

#include <QRegularExpression>

#include <stopline_version.h>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr QStringView kManEnd = uR"(.SH ENVIRONMENT
The manual lists further variables.
.TP
.B STOPLINE_ATOMICS
If it is "off" in the ranks, their atomic instructions are neither patched nor logged.
.TP
.B STOPLINE_NO_PERF_EVENTS
If set, reverse execution counts loop iterations without perf events.
.TP
.B STOPLINE_GDB
The gdb to use.
.TP
.B STOPLINE_LIBRARIES
The directory of the MPI modules.
.SH EXIT STATUS
0 on success, 1 if a verb or check failed, 2 for an invalid command line or script, 3 if a wait timed out.
Subcommands with other exit codes describe them above.
.SH SEE ALSO
.BR gdb (1),
.BR mpirun (1).
.PP
\fBstopline\-add\-mpi\fR [\fImpicc\fR [\fIdirectory\fR]] builds the recording module for an MPI that was
absent when Stopline was built.
.PP
The manual is in the Help menu, and in \fIshare/doc/stopline\fR below the installation prefix.
)";

/// The result is ASCII. Text in backquotes becomes bold.
QString roffText(const QString& text) {
    static const QRegularExpression code(u"`([^`]*)`"_s);
    static const QHash<QChar, QString> escapes{{u'\\', uR"(\e)"_s},
                                               {u'-', uR"(\-)"_s},
                                               {u'\'', uR"(\(aq)"_s},
                                               {u'"', uR"(\(dq)"_s},
                                               {u'…', u"..."_s}};
    QString escaped = text.startsWith(u'.') ? uR"(\&)"_s : QString();
    for (const QChar c : text) {
        escaped +=
            escapes.value(c, c.unicode() < 128 ? QString(c) : QString::asprintf("\\[u%04X]", c.unicode()));
    }
    return escaped.replace(code, uR"(\fB\1\fR)"_s);
}

QString manSynopsis(const Subcommand& command) {
    return roffText(u"`%1` [options] %2"_s.arg(command.command(), command.operands).trimmed()) + u'\n';
}

QString manDescription(const Subcommand& command) {
    QString text;
    for (const QString& paragraph : helpParagraphs(command)) {
        text += u".PP\n%1\n"_s.arg(roffText(paragraph));
    }
    QString examples;
    for (const QString& example : command.examples) {
        examples += roffText(u"%1 %2"_s.arg(command.command(), example).trimmed()) + u'\n';
    }
    return examples.isEmpty() ? text : text + u".PP\n.RS\n.nf\n%1.fi\n.RE\n"_s.arg(examples);
}

QString manOptionNames(const QCommandLineOption& option) {
    QStringList names;
    for (const QString& name : option.names()) {
        names << roffText(u"`%1`"_s.arg(optionSpelling(name)));
    }
    return names.join(u", ");
}

QString manOption(const QCommandLineOption& option) {
    const QString value =
        option.valueName().isEmpty() ? QString() : uR"( \fI%1\fR)"_s.arg(roffText(option.valueName()));
    return u".TP\n%1%2\n%3\n"_s.arg(manOptionNames(option), value, roffText(option.description()));
}

/// Options that the debugger has too, with the same meaning, are only named.
QString manSubcommand(const Subcommand& command) {
    const QList<QCommandLineOption> ofDebugger = debuggerCommand().options();
    QString text = u".SS %1\n"_s.arg(command.name) + manSynopsis(command) + manDescription(command);
    QStringList shared;
    for (const OptionGroup& group : command.groups) {
        for (const QCommandLineOption& option : visibleOptions(group)) {
            const auto isSame = [&option](const QCommandLineOption& other) {
                return other.names() == option.names() && other.description() == option.description();
            };
            if (std::ranges::any_of(ofDebugger, isSame)) {
                shared << manOptionNames(option);
            } else {
                text += manOption(option);
            }
        }
    }
    return text + u".PP\nIt also takes these, as described under OPTIONS: %1.\n"_s.arg(shared.join(u", "));
}

} // namespace

QString manPage() {
    const Subcommand& debugger = debuggerCommand();
    QString text = u".TH STOPLINE 1 \"\" \"Stopline %1\" \"User Commands\"\n.nh\n.ad l\n"_s.arg(
        QStringLiteral(STOPLINE_VERSION));
    text += u".SH NAME\nstopline \\- %1\n.SH SYNOPSIS\n.nf\n"_s.arg(debugger.summary) + manSynopsis(debugger);
    for (const Subcommand& command : subcommandTable()) {
        text += manSynopsis(command);
    }
    text += u".fi\n.SH DESCRIPTION\n"_s + manDescription(debugger) + u".SH OPTIONS\n"_s;
    for (const OptionGroup& group : debugger.groups) {
        text += u".SS %1\n"_s.arg(roffText(group.title));
        for (const QCommandLineOption& option : visibleOptions(group)) {
            text += manOption(option);
        }
    }
    text += u".SH SUBCOMMANDS\n"_s;
    for (const Subcommand& command : subcommandTable()) {
        text += manSubcommand(command);
    }
    return text + kManEnd.toString();
}

} // namespace stopline::app

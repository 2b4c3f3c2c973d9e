#include "replay/debugger/launcher/launcher_rewrite.h"

#include "replay/debugger/launcher/launcher_options.h"

#include <QFileInfo>
#include <QRegularExpression>

#include <optional>

namespace stopline::agent {

using namespace Qt::StringLiterals;

namespace {

struct GivenOption {
    QString name; ///< without dashes
    QStringList values;
    QString flagsBefore; ///< "-l" of srun's "-lo FILE"
};

/// `rewrite(GivenOption)` returns the words that take an option's place, or nothing to keep it.
template <typename Rewrite>
void rewriteOptions(LauncherCommand& command, Rewrite rewrite) {
    for (AppContext& context : command.contexts) {
        QStringList options;
        for (qsizetype at = 0; at < context.options.size();) {
            const QString word = context.options.at(at);
            const OptionInfo info = optionInfo(command.kind, word);
            const QStringList words = context.options.mid(at, 1 + std::max(info.values, 0));
            at += words.size();
            GivenOption option{
                word.mid(word.startsWith(u"--") ? 2 : 1).section(u'=', 0, 0), words.mid(1), {}};
            if (!info.attached.isEmpty()) {
                option.values.prepend(info.attached);
            }
            if (joinsLetters(command.kind) && !word.startsWith(u"--")) {
                const QString letters = word.chopped(info.attached.size());
                option.name = letters.right(1);
                option.flagsBefore = letters.size() > 2 ? letters.chopped(1) : QString();
            }
            options += option.values.isEmpty() ? words : rewrite(option).value_or(words);
        }
        context.options = options;
    }
}

/// Moves the assignments of a list such as "A=1,B" to `taken`, and returns "A,B".
QString namesOnly(const QString& list, QChar separator, QStringList& taken) {
    // A quoted value may contain the separator.
    const QRegularExpression entries(uR"((?:"[^"]*"|'[^']*'|[^%1])+)"_s.arg(separator));
    QStringList names;
    for (const QRegularExpressionMatch& entry : entries.globalMatch(list)) {
        names << entry.captured().section(u'=', 0, 0);
        if (entry.captured().contains(u'=')) {
            taken << entry.captured();
        }
    }
    return names.join(separator);
}

void takeEnvArguments(QStringList& program, QStringList& taken) {
    if (QFileInfo(program.value(0)).fileName() != u"env") {
        return;
    }
    for (qsizetype at = 1; at < program.size();) {
        if (program.at(at).startsWith(u'-')) {
            at += program.at(at) == u"-u" || program.at(at) == u"-C" ? 2 : 1;
        } else if (program.at(at).contains(u'=')) {
            taken << program.takeAt(at);
        } else {
            return;
        }
    }
}

} // namespace

QStringList takeOutputFiles(LauncherCommand& command) {
    static const QStringList kOfSrun = u"o ou out outp outpu output e er err erro error"_s.split(u' ');
    static const QStringList kOfFlux{u"output"_s, u"error"_s};
    static const QStringList kOfOthers =
        u"output-filename output-directory xml-file report-pid report-uri outfile errfile outfile-pattern errfile-pattern"_s
            .split(u' ');
    static const QRegularExpression kDestination(u"(?:file|dir)\\w*=([^,:]+)"_s,
                                                 QRegularExpression::CaseInsensitiveOption);
    QStringList files;
    rewriteOptions(command, [&](const GivenOption& option) -> std::optional<QStringList> {
        const QStringList* fileOptions = &kOfOthers;
        if (command.kind == LauncherKind::Srun) {
            fileOptions = &kOfSrun;
        } else if (command.kind == LauncherKind::Flux) {
            fileOptions = &kOfFlux;
        }
        if (fileOptions->contains(option.name) ||
            (option.name.endsWith(u"mca") && option.values.first() == u"orte_output_filename")) {
            files << option.values.last();
        } else if (const auto to = kDestination.match(option.values.first());
                   option.name == u"output" && to.hasMatch()) { // Open MPI 5
            files << to.captured(1);
        } else {
            return std::nullopt;
        }
        return option.flagsBefore.isEmpty() ? QStringList() : QStringList(option.flagsBefore);
    });
    return files;
}

QStringList takeVariables(LauncherCommand& command) {
    static const QStringList kSetters = u"env genv set-env append-env prepend-env"_s.split(u' ');
    QStringList taken;
    rewriteOptions(command, [&](const GivenOption& option) -> std::optional<QStringList> {
        const QString& first = option.values.first();
        // Flux's --env also takes patterns, which have no value.
        if (kSetters.contains(option.name) && (command.kind != LauncherKind::Flux || first.contains(u'='))) {
            taken << option.values.join(u'=');
            return QStringList();
        }
        if (option.name == u"x" && first.contains(u'=')) {
            taken << first;
            return QStringList{u"-x"_s, first.section(u'=', 0, 0)};
        }
        if (option.name == u"export") {
            return QStringList(u"--export="_s + namesOnly(first, u',', taken));
        }
        if (option.name.endsWith(u"mca") && first == u"mca_base_env_list") {
            return QStringList{u"--"_s + option.name, first, namesOnly(option.values.last(), u';', taken)};
        }
        return std::nullopt;
    });
    for (AppContext& context : command.contexts) {
        takeEnvArguments(context.program, taken);
    }
    return taken;
}

LauncherCommand withoutBroadcast(LauncherCommand command) {
    static const QRegularExpression kBroadcast(u"^--(bcast|send-libs|compress)(=|$)"_s);
    for (AppContext& context : command.contexts) {
        context.options.removeIf([&](const QString& word) {
            return (command.kind == LauncherKind::Srun && kBroadcast.match(word).hasMatch()) ||
                   (command.kind == LauncherKind::Pals && word == u"--transfer");
        });
    }
    return command;
}

void supplyRankCount(LauncherCommand& command, int ranks) {
    if (command.contexts.size() == 1 && command.ranks() == 0 && ranks > 0) {
        command.contexts.first().ranks = ranks;
        command.contexts.first().options << u"-n"_s << QString::number(ranks);
    }
}

QStringList commandWords(LauncherCommand command) {
    if (!parseCommand(withoutAgent(command), command.kind)) {
        for (AppContext& context : command.contexts) {
            context.options << u"--"_s; // an unknown option hides where the program begins
        }
    }
    return withoutAgent(command);
}

} // namespace stopline::agent

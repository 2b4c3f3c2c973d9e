#include "replay/debugger/launcher/job_hosts.h"

#include "replay/debugger/launcher/launcher_options.h"
#include "replay/protocol/agent_protocol.h"
#include "replay/protocol/launcher_variables.h"

#include <QDir>
#include <QRegularExpression>
#include <QSysInfo>

#include <algorithm>

namespace stopline::agent {
namespace {

using namespace Qt::StringLiterals;

/// A list such as "a:2,b", or a host file. Slot counts, settings and comments name no host.
bool listsOtherHost(QString text) {
    static const QRegularExpression noise(uR"(#.*|rank\s+\d+\s*=|[\w-]+\s*=\s*\S+|:\d+)"_s);
    static const QRegularExpression separator(uR"([\s,]+)"_s);
    static const QRegularExpression local(uR"(^(\d+|localhost|127\.[\d.]+)$)"_s);
    const QString own = QSysInfo::machineHostName().section(u'.', 0, 0);
    const QStringList words = text.remove(noise).split(separator, Qt::SkipEmptyParts);
    return std::any_of(words.begin(), words.end(), [&](const QString& word) {
        return !local.match(word).hasMatch() && word.section(u'.', 0, 0) != own;
    });
}

bool fileListsOtherHost(const QString& path) {
    constexpr qint64 kEnough = 1 << 20;
    QFile file(path);
    // Reading a pipe would take its contents from the launcher.
    return !QFileInfo(path).isFile() || !file.open(QIODevice::ReadOnly) ||
           listsOtherHost(QString::fromLocal8Bit(file.read(kEnough)));
}

bool optionsNameOtherHost(LauncherKind kind, const QStringList& options, const QDir& directory) {
    for (qsizetype i = 0; i < options.size(); ++i) {
        const OptionInfo info = optionInfo(kind, options[i]);
        if (info.role == OptionRole::Hosts) {
            const QString value = info.values > 0 ? options.value(i + 1) : info.attached;
            const bool isFile = options[i].section(u'=', 0, 0).endsWith(u"file") || options[i].endsWith(u'f');
            if (isFile ? fileListsOtherHost(directory.filePath(value)) : listsOtherHost(value)) {
                return true;
            }
        }
        i += std::max(info.values, 0);
    }
    return false;
}

void forwardByOpenMpi(LauncherCommand& command, const QStringList& names,
                      const QProcessEnvironment& environment) {
    // Open MPI rejects -x when this parameter is set.
    const QString parameter = u"mca_base_env_list"_s;
    QStringList& first = command.contexts.first().options;
    if (const QString list = environment.value(u"OMPI_MCA_"_s + parameter);
        !list.isEmpty() && !first.contains(parameter)) {
        first << u"--mca"_s << parameter << list;
    }
    if (const qsizetype at = first.indexOf(parameter); at >= 0 && at + 1 < first.size()) {
        first[at + 1] += u';' + names.join(u';');
        return;
    }
    for (AppContext& context : command.contexts) {
        for (const QString& name : names) {
            context.options << u"-x"_s << name;
        }
    }
}

/// An inherited export setting becomes an option, so that it can be extended.
void forwardBySrun(QStringList& options, const QStringList& names, const QProcessEnvironment& environment) {
    QString list = environment.value(u"SRUN_EXPORT_ENV"_s, environment.value(u"SLURM_EXPORT_ENV"_s));
    static const QRegularExpression option(u"--export(=.*)?"_s);
    for (qsizetype at = 0; (at = options.indexOf(option)) >= 0;) {
        const QString word = options.takeAt(at);
        list = word.contains(u'=') || at == options.size() ? word.section(u'=', 1) : options.takeAt(at);
    }
    if (list.isEmpty()) {
        return;
    }
    QStringList entries = list.split(u',');
    entries.removeIf(
        [](const QString& entry) { return entry.toUpper() == u"NONE" || entry.toUpper() == u"NIL"; });
    entries += names;
    options << u"--export="_s + (entries.isEmpty() ? u"NONE"_s : entries.join(u','));
}

/// PALS passes on the whole environment, unless options or variables restrict it to a list.
void forwardByPals(QStringList& options, const QStringList& names, const QProcessEnvironment& environment) {
    static const QRegularExpression listOption(u"--?g?envlist(=.*)?"_s);
    static const QRegularExpression noneOption(u"--?g?envnone"_s);
    if (const qsizetype at = options.lastIndexOf(listOption); at >= 0) {
        options[options[at].contains(u'=') ? at : std::min(at + 1, options.size() - 1)] +=
            u',' + names.join(u',');
    } else if (const QString list = environment.value(u"PALS_ENVLIST"_s);
               options.indexOf(noneOption) >= 0 || environment.contains(u"PALS_ENVALL"_s) ||
               !list.isEmpty()) {
        options << u"--envlist"_s << (list.split(u',', Qt::SkipEmptyParts) + names).join(u',');
    }
}

/// Flux applies its rules in order. A rule that is a name restores a variable that an earlier one has
/// removed.
void forwardByFlux(QStringList& options, const QStringList& names) {
    if (std::ranges::any_of(options, [](const QString& word) { return word.startsWith(u"--env"); })) {
        for (const QString& name : names) {
            options << u"--env="_s + name;
        }
    }
}

} // namespace

bool usesOtherHosts(const LauncherCommand& command, const QProcessEnvironment& environment,
                    const QString& directory) {
    const QDir base(directory);
    for (const QString& name : {u"SLURM_JOB_NODELIST"_s, u"SLURM_NODELIST"_s, u"LSB_HOSTS"_s,
                                u"LSB_MCPU_HOSTS"_s, u"PALS_HOSTLIST"_s}) {
        if (listsOtherHost(environment.value(name))) {
            return true;
        }
    }
    if (command.kind == LauncherKind::Flux) {
        return true; // only Flux itself knows the hosts of its instance
    }
    if (command.kind == LauncherKind::Srun) {
        return !environment.contains(u"SLURM_JOB_NODELIST"_s);
    }
    for (const QString& name :
         {u"PBS_NODEFILE"_s, u"LSB_DJOB_HOSTFILE"_s, u"PE_HOSTFILE"_s, u"HYDRA_HOST_FILE"_s,
          u"PALS_HOSTFILE"_s, u"OMPI_MCA_orte_default_hostfile"_s, u"PRTE_MCA_prte_default_hostfile"_s}) {
        if (const QString file = environment.value(name);
            !file.isEmpty() && fileListsOtherHost(base.filePath(file))) {
            return true;
        }
    }
    return std::any_of(command.contexts.begin(), command.contexts.end(), [&](const AppContext& context) {
        return optionsNameOtherHost(command.kind, context.options, base);
    });
}

LauncherCommand forwarding(LauncherCommand command, QStringList names,
                           const QProcessEnvironment& environment) {
    if (command.kind == LauncherKind::OpenMpi4 || command.kind == LauncherKind::OpenMpi5) {
        names << QLatin1StringView(kConnectVariable) << QLatin1StringView(kTokenVariable);
        forwardByOpenMpi(command, names, environment);
    } else if (command.kind == LauncherKind::Srun) {
        for (AppContext& context : command.contexts) {
            forwardBySrun(context.options, names, environment);
        }
    } else if (command.kind == LauncherKind::Pals) {
        names << QLatin1StringView(kConnectVariable) << QLatin1StringView(kTokenVariable)
              << QLatin1StringView(kSizeVariable);
        forwardByPals(command.contexts.first().options, names, environment);
    } else if (command.kind == LauncherKind::Flux) {
        names << QLatin1StringView(kConnectVariable) << QLatin1StringView(kTokenVariable);
        forwardByFlux(command.contexts.first().options, names);
    }
    return command;
}

} // namespace stopline::agent

#include "replay/debugger/launcher/job_script.h"

#include "tracelib/format/each_job.h"

#include <QDir>
#include <QFile>
#include <QRegularExpression>
#include <QStandardPaths>

namespace stopline::agent {

using namespace Qt::StringLiterals;

namespace {

bool isShellName(const QString& path) {
    static const QRegularExpression shell(uR"(\A(ba|da|z|k|t?c)?sh\z)"_s);
    return shell.match(QFileInfo(path).fileName()).hasMatch();
}

bool namesLauncher(QString word) {
    static const QRegularExpression variable(uR"(\A\$\{?(MPI_?RUN|MPI_?EXEC)(_EXECUTABLE)?\b)"_s,
                                             QRegularExpression::CaseInsensitiveOption);
    word.remove(u'"').remove(u'\'');
    return variable.match(word).hasMatch() ||
           std::ranges::count(jobs::kLauncherNames, word.section(u'/', -1).toStdString()) != 0;
}

/// Empty for another command, and for a question to the launcher, such as --version.
QString launcherOfCommand(const QString& command) {
    static const QRegularExpression prefix(
        uR"(\A(\w+=.*|-.*|[0-9.]+[smh]?|exec|time|env|eval|nice|nohup|timeout|if|elif|then|else|do|while|until|!|\{)\z)"_s);
    const QStringList words = command.simplified().split(u' ');
    const auto first =
        std::ranges::find_if(words, [](const QString& word) { return !prefix.match(word).hasMatch(); });
    const bool hasProgram =
        first != words.end() && std::any_of(first + 1, words.end(), [](const QString& word) {
            return !word.startsWith(u'-') && !word.contains(u'>');
        });
    return hasProgram && namesLauncher(*first) ? *first : QString();
}

} // namespace

std::optional<LauncherCall> findLauncherCall(const QString& script) {
    static const QRegularExpression rank(uR"(OMPI_COMM_WORLD_|PMIX?_(RANK|SIZE)|SLURM_(PROCID|LOCALID))"_s);
    // Comments, and quoted text that has a blank.
    static const QRegularExpression text(uR"((^|\s)#.*|"[^"\s]*"(*SKIP)(*FAIL)|"[^"]*"|'[^']*')"_s);
    static const QRegularExpression separator(uR"([;|(`]|(?<!>)&)"_s);
    static const QRegularExpression hereText(uR"((?<!<)<<-?\s*['"]?([A-Za-z_]\w*))"_s);
    if (script.contains(rank)) {
        return std::nullopt;
    }
    int number = 0;
    QString hereEnd;
    for (QString line : script.split(u'\n')) {
        ++number;
        if (!hereEnd.isEmpty()) {
            hereEnd = line.trimmed() == hereEnd ? QString() : hereEnd;
            continue;
        }
        hereEnd = hereText.match(line).captured(1);
        for (const QString& command : line.replace(text, u" _"_s).split(separator)) {
            if (const QString launcher = launcherOfCommand(command); !launcher.isEmpty()) {
                return LauncherCall{number, launcher};
            }
        }
    }
    return std::nullopt;
}

QString howItStartsJobs(const QStringList& command, const QString& directory) {
    constexpr qint64 kMostScriptBytes = 1 << 20;
    const QString name = QFileInfo(command.value(0)).fileName();
    if (!command.value(0).startsWith(u'.') &&
        QStringList{u"ctest"_s, u"make"_s, u"gmake"_s, u"ninja"_s, u"meson"_s}.contains(name)) {
        return u"%1 runs other programs"_s.arg(name);
    }
    const bool byShell = isShellName(name);
    if (byShell && command.value(1) == u"-c") {
        const auto call = findLauncherCall(command.value(2));
        return call ? u"The command of %1 calls %2"_s.arg(name, call->launcher) : QString();
    }
    const QString script = command.value(byShell ? 1 : 0);
    const QString inPath =
        byShell || script.contains(u'/') ? QString() : QStandardPaths::findExecutable(script);
    QFile file(inPath.isEmpty() ? QDir(directory).filePath(script) : inPath);
    if (!QFileInfo(file).isFile() || !file.open(QIODevice::ReadOnly)) {
        return {};
    }
    const QByteArray start = file.peek(256);
    const QStringList interpreter =
        QString::fromUtf8(start.left(start.indexOf('\n'))).mid(2).simplified().split(u' ');
    const bool isScript = start.startsWith("#!")
                              ? std::ranges::any_of(interpreter, isShellName)
                              : !start.contains('\0') && (byShell || script.endsWith(u".sh"));
    const auto call =
        isScript ? findLauncherCall(QString::fromUtf8(file.read(kMostScriptBytes))) : std::nullopt;
    return call ? u"%1 calls %2 in line %3"_s.arg(script, call->launcher, QString::number(call->line))
                : QString();
}

} // namespace stopline::agent

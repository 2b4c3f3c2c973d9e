#include "replay/debugger/job/launch/outside_effects.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/launcher/launcher.h"

#include <QDir>
#include <QRegularExpression>
#include <QStandardPaths>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString pathOfCommand(const QString& name, const QString& directory) {
    const QString onPath = name.contains(u'/') ? QString() : QStandardPaths::findExecutable(name);
    return onPath.isEmpty() ? QDir(directory).filePath(name) : onPath;
}

/// Empty if the launcher's command line cannot be read.
QStringList programsOf(const LaunchSpec& spec) {
    if (spec.command.isEmpty()) {
        return {spec.program};
    }
    QStringList programs;
    if (const auto command = agent::parseCommand(spec.command, agent::kindFromWords(spec.command))) {
        for (const agent::AppContext& context : command.value().contexts) {
            programs << context.program.value(0);
        }
    }
    return programs;
}

bool canActOutside(const QString& path) {
    static const QRegularExpression kRuntime(
        uR"(^(ld-linux.*|lib(c|m|mvec|dl|rt|pthread|stdc\+\+|gcc_s|gfortran|quadmath|g?omp|mpi\w*))\.so)"_s);
    static const QRegularExpression kFunction(u"^(system|popen|f?exec[lv].*|posix_spawnp?|socket|dlm?open|"
                                              u"_gfortran_(system(_sub)?|execute_command_line.*))$"_s);
    const debuginfo::ElfFile file(toNative(path));
    const auto isRuntime = [](const std::string& name) { return fromNative(name).contains(kRuntime); };
    const auto actsOutside = [](const auto& symbol) { return fromNative(symbol.second).contains(kFunction); };
    const std::vector<std::string> libraries = file.neededLibraries(); // none for a script
    return libraries.empty() || !std::ranges::all_of(libraries, isRuntime) ||
           std::ranges::any_of(file.imports(), actsOutside);
}

} // namespace

QString outsideEffectsOf(const LaunchSpec& spec) {
    if (spec.alone) {
        return {};
    }
    QStringList sentences;
    const QString launcher = spec.command.value(0, spec.launcher);
    if (QFile file(pathOfCommand(launcher, spec.workingDirectory));
        file.open(QIODevice::ReadOnly) && file.read(2) == "#!") {
        sentences << u"A re-execution runs the script %1 again, on your real files."_s.arg(
            printable(launcher));
    }
    const QStringList programs = programsOf(spec);
    const auto isAble = [&spec](const QString& name) {
        return canActOutside(pathOfCommand(name, spec.workingDirectory));
    };
    if (programs.isEmpty() || std::ranges::any_of(programs, isAble)) {
        sentences << u"If the program starts commands or contacts a server, a re-execution really does so, "
                     u"and such commands can change your files."_s;
    }
    return sentences.join(u' ');
}

} // namespace stopline::replay

#include "replay/debugger/session/record/launch_files.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"

#include <QDateTime>
#include <QDir>
#include <QFileInfo>

#include <algorithm>

namespace stopline::replay {

namespace {

/// Identifies the build of a program or library, and returns an empty text for any other file. If it has
/// neither a build id nor a line table, the size and the modification time serve.
std::string buildOfFile(const QString& path) {
    const debuginfo::ElfFile elf(toNative(path));
    if (std::string id = debuginfo::buildOf(elf);
        !id.empty() || elf.kind() != debuginfo::ElfFile::Kind::Program) {
        return id;
    }
    const QFileInfo file(path);
    return std::to_string(file.size()) + ' ' + std::to_string(file.lastModified().toMSecsSinceEpoch());
}

} // namespace

LaunchFiles::LaunchFiles(Core& core) : m_notices(core.notices) {}

void LaunchFiles::note(const LaunchSpec& launch) {
    m_files.clear();
    m_builds.clear();
    m_rebuilt.clear();
    m_journaledInputs.clear();
    const QDir folder(launch.workingDirectory.isEmpty() ? QDir::currentPath() : launch.workingDirectory);
    QStringList names = launch.command + launch.arguments;
    names << launch.program << launch.inputFile;
    for (const QString& name : names) {
        const QFileInfo file(folder, name);
        if (!name.isEmpty() && !name.startsWith(u'-') && file.isFile()) {
            m_files[file.absoluteFilePath()] = {file.size(), file.lastModified().toMSecsSinceEpoch()};
            if (const std::string build = buildOfFile(file.absoluteFilePath()); !build.empty()) {
                m_builds[file.absoluteFilePath()] = build;
            }
        }
    }
}

void LaunchFiles::noteBuilds(const LoadedRecording& loaded) {
    m_files.clear();
    m_builds.clear();
    m_rebuilt.clear();
    m_journaledInputs.clear();
    for (const CallSites::Code& code : loaded.sites.callers()) {
        const QString path = fromNative(code.path);
        if (!code.build.empty()) {
            m_builds[path] = code.build;
        } else if (matchBuild(code.path, code.build, loaded.file.started) != BuildMatch::Same) {
            m_builds[path] = {}; // It differs from every build.
        } else {
            m_builds[path] = buildOfFile(path);
        }
    }
}

void LaunchFiles::noteAccesses(const QStringList& changedInputs, const QStringList& outputs) {
    std::erase_if(m_files, [&](const auto& file) {
        const QString path =
            QFileInfo::exists(file.first) ? QFileInfo(file.first).canonicalFilePath() : file.first;
        return outputs.contains(path) || (changedInputs.contains(path) && !m_journaledInputs.contains(path));
    });
    for (const QString& path : changedInputs) {
        if (m_journaledInputs.insert(path).second) {
            m_files[path] = {-1, -1}; // differs from every file
        }
    }
}

void LaunchFiles::warnOfChanges() {
    for (auto& [name, was] : m_files) {
        const QFileInfo file(name);
        const auto now = std::make_pair(file.size(), file.lastModified().toMSecsSinceEpoch());
        if (now != was && m_builds.count(name) == 0) {
            m_notices.say(Severity::Warning,
                          QStringLiteral("%1 has changed since the run that is replayed.").arg(name),
                          QStringLiteral("The replay may differ. Restart makes a new recording."));
            was = now;
        }
    }
}

bool LaunchFiles::programChanged() const {
    return std::ranges::any_of(m_builds, [](const auto& build) {
        const std::string now = buildOfFile(build.first);
        return now != build.second && !now.empty();
    });
}

bool LaunchFiles::refusesProgram() {
    for (auto& [name, was] : m_builds) {
        std::string now = buildOfFile(name);
        if (now != was && !now.empty()) {
            was = std::move(now);
            m_rebuilt.insert(name);
            m_notices.refuse(QStringLiteral("%1 has been built anew since the run was recorded.").arg(name),
                             QStringLiteral("Restart records the new program. To replay with it anyway, "
                                            "repeat the command. Stopline then reports the first call that "
                                            "differs from the recording."));
            return true;
        }
    }
    return false;
}

} // namespace stopline::replay

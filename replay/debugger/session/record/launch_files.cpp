#include "replay/debugger/session/record/launch_files.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"

#include <QDateTime>
#include <QDir>
#include <QFile>
#include <QFileInfo>

namespace stopline::replay {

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
            if (const std::string build =
                    debuginfo::ElfFile(QFile::encodeName(file.absoluteFilePath()).toStdString()).buildId();
                !build.empty()) {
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
        if (!code.build.empty()) {
            m_builds[fromNative(code.path)] = code.build;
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
        const std::string now = debuginfo::ElfFile(QFile::encodeName(build.first).toStdString()).buildId();
        return now != build.second && !now.empty();
    });
}

bool LaunchFiles::refusesProgram() {
    for (auto& [name, was] : m_builds) {
        std::string now = debuginfo::ElfFile(QFile::encodeName(name).toStdString()).buildId();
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

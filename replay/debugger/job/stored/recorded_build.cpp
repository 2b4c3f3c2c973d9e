#include "replay/debugger/job/stored/recorded_build.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/debuginfo/link_facts.h"
#include "gdbmi/source/kept_sources.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/model/recording/recording_sites.h"
#include "replay/model/symbols/code_owner.h"

#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QMap>
#include <QStandardPaths>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString libraryPathOf(const LaunchSpec& launch) {
    QString path = qEnvironmentVariable("LD_LIBRARY_PATH");
    for (const auto& [name, value] : launch.environment) {
        path = name == u"LD_LIBRARY_PATH" ? value : path;
    }
    return path;
}

bool replaceInCommand(LaunchSpec& launch, const QString& program, const QString& copy) {
    for (QString& word : launch.command) {
        const QString found = word.contains(u'/') ? QString() : QStandardPaths::findExecutable(word);
        const QFileInfo file(QDir(launch.workingDirectory), found.isEmpty() ? word : found);
        if (file.canonicalFilePath() == program || QDir::cleanPath(file.absoluteFilePath()) == program) {
            word = copy;
            return true;
        }
    }
    return false;
}

/// Gives the copy the name under which `user` needs the library. LD_LIBRARY_PATH overrides a RUNPATH, but
/// neither an RPATH nor a name with a directory.
bool redirectLibrary(const LaunchSpec& launch, const QString& user, const QFileInfo& library,
                     const QFileInfo& copy) {
    const debuginfo::ElfFile file(toNative(user));
    const bool isOnPath = std::ranges::any_of(
        libraryPathOf(launch).split(u':', Qt::SkipEmptyParts), [&](const QString& folder) {
            return QFileInfo(QDir(launch.workingDirectory), folder).canonicalFilePath() == library.path();
        });
    if (!file.valid() || (!isOnPath && debuginfo::LinkFacts(file).runPath.empty())) {
        return false;
    }
    return std::ranges::any_of(file.neededLibraries(), [&](const std::string& needed) {
        const QString name = fromNative(needed);
        return name == copy.fileName() || (copy.fileName().startsWith(name + u'.') &&
                                           QFile::link(copy.filePath(), copy.dir().filePath(name)));
    });
}

} // namespace

QString useRecordedBuild(LaunchSpec& launch, const RecordedRank& rank, const KeptProgram* kept) {
    QMap<QString, QString> own; // the file to use, by its recorded path
    for (const CodeModule& module : rank.modules) {
        const QString path = fromNative(module.path);
        if (kept != nullptr && QFileInfo::exists(kept->copyOf(module.path))) {
            own[path] = kept->copyOf(module.path);
        } else if (!module.build.empty() && ownerOfModule(path) == CodeOwner::User) {
            own[path] = path;
            if (matchBuild(module.path, module.build, 0) == BuildMatch::Rebuilt) {
                return u"%1 has been rebuilt since the run, and the recording has no copy of it. Restore that build, or record again."_s
                    .arg(path);
            }
        }
    }
    QStringList folders; // also those of unchanged libraries, which a copy no longer finds through $ORIGIN
    for (auto one = own.cbegin(); one != own.cend(); ++one) {
        const auto loadsCopy = [&](const QString& user) {
            return redirectLibrary(launch, user, QFileInfo(one.key()), QFileInfo(one.value()));
        };
        const bool isCopy = one.key() != one.value();
        if (isCopy && !replaceInCommand(launch, one.key(), one.value()) &&
            std::ranges::none_of(own.values(), loadsCopy)) {
            return u"%1 has changed since the run, and is loaded by a fixed path, so the recording's copy cannot replace it. Restore that build, or record again."_s
                .arg(one.key());
        }
        folders.insert(isCopy ? 0 : folders.size(), QFileInfo(one.value()).path());
    }
    if (kept != nullptr) {
        folders << libraryPathOf(launch).split(u':', Qt::SkipEmptyParts);
        folders.removeDuplicates();
        if (kept->hasCode()) {
            launch.environment.append({u"LD_LIBRARY_PATH"_s, folders.join(u':')});
        }
        launch.environment.append(
            {QString::fromLatin1(source::kKeptSourcesVariable), fromNative(kept->sourceFolder())});
    }
    return {};
}

QString whyNotRecordedBuild(const QString& path) {
    RecordingFile file;
    if (!readRecordingFile(QFile::encodeName(path).toStdString(), file, BlocksIn::Skipped).empty() ||
        file.ranks.empty() || file.ranks.front().command.empty()) {
        return {};
    }
    const RecordedRank& rank = file.ranks.front();
    LaunchSpec launch;
    launch.workingDirectory = fromNative(rank.directory);
    launch.environment = recordedVariables(file);
    for (const std::string& word : rank.command) {
        launch.command << fromNative(word);
    }
    QStringList notes;
    return useRecordedBuild(launch, rank, KeptProgram::unpack(path, file, notes).get());
}

} // namespace stopline::replay

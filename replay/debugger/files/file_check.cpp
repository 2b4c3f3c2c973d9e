#include "replay/debugger/files/file_check.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/files/own_output.h"
#include "tracelib/files/journal.h"

#include <QDir>
#include <QFile>
#include <QLocale>
#include <QRegularExpression>

#include <deque>
#include <set>

namespace stopline::replay {

namespace {

QString problemText(const files::Store& store, files::Problem problem) {
    switch (problem) {
    case files::Problem::TooLarge:
        return QStringLiteral(
                   "it was larger than STOPLINE_FILE_LIMIT (%1), so a replay reads its changed contents")
            .arg(QLocale::c().formattedDataSize(static_cast<qint64>(store.settings().copyLimit), 0));
    case files::Problem::NoSpace:
        return QStringLiteral("the disk had no room for a copy, so a replay reads its changed contents");
    case files::Problem::Device:
        return QStringLiteral("it is a device or pipe, which a replay uses again");
    case files::Problem::Unseen:
        return QStringLiteral(
            "it changed during the run by a write that Stopline did not see. If the job made that "
            "write, a replay repeats it on the real file");
    default:
        return QStringLiteral("its original contents are not available to a replay");
    }
}

/// Users edit sources, build, and save recordings and screenshots while a job runs.
bool isDevelopmentFile(const char* name, const files::sys::Status& status) {
    static const QRegularExpression kNames(
        QStringLiteral(
            R"((~|#|\.([cho]|cc|[ch]pp|cxx|cu|f\d*|py|mod|md|png|script|stopline.*|original|part|trial)|^makefile|^core(\.\d+)?)$)"),
        QRegularExpression::CaseInsensitiveOption);
    return (status.st_mode & S_IXUSR) != 0 || kNames.match(QFile::decodeName(name)).hasMatch();
}

} // namespace

FileFindings checkFiles(const files::Store& store) {
    FileFindings found;
    const auto addUnprotected = [&](const QString& name, files::Problem problem) {
        found.unprotected
            << QStringLiteral("%1 is not protected: %2.").arg(name, problemText(store, problem));
    };
    found.listsAll = store.flag(files::kJournalComplete);
    if (!found.listsAll) {
        found.unprotected << QStringLiteral(
            "Some changes to files were not recorded, probably because the disk was full. "
            "A replay reads those files as they are now.");
    }
    store.forEach(files::kProblems, [&](std::string_view host, const files::Path& path) {
        files::Settings there = store.settings();
        there.host.assign(host);
        const files::FileState entry =
            files::Store(there).get(files::kProblems, path).value_or(files::FileState{});
        const QString prefix = host.empty() ? QString() : QFile::decodeName(there.host.c_str()) + u':';
        addUnprotected(prefix + fromNative(path.c_str()), static_cast<files::Problem>(entry.flags));
    });
    store.forEach(files::kOriginals, [&](std::string_view host, const files::Path& path) {
        const auto original = store.get(files::kOriginals, path);
        if (!host.empty()) {
            found.remoteOutputs << QString::fromStdString(std::string(host)) + u':' +
                                       fromNative(path.c_str());
        }
        if (!host.empty() || !original) {
            return;
        }
        found.outputs << fromNative(path.c_str());
        found.firstWriters.insert(found.outputs.last(), original->writer);
        if (files::Path source; S_ISREG(original->mode) && original->flags != files::FileState::kDiscarded &&
                                store.has(files::kInputs, path) && !store.has(files::kProblems, path) &&
                                !files::Journal(store).findContents(path, *original, source)) {
            addUnprotected(found.outputs.last(), files::Problem::Unreadable);
        }
    });
    store.forEach(files::kInputs, [&](std::string_view host, const files::Path& path) {
        const auto read = store.get(files::kInputs, path);
        if (host.empty()) {
            found.inputs << fromNative(path.c_str());
        }
        if (host.empty() && read &&
            !read->sameVersion(
                store.get(files::kOriginals, path).value_or(files::FileState::of(path.c_str())))) {
            found.changedInputs << fromNative(path.c_str());
        }
    });
    found.unprotected.sort();
    found.changedInputs.sort();
    return found;
}

void findUnseenWrites(const files::Store& store, const QString& directory, qint64 fromNs, qint64 toNs,
                      const QStringList& ignored) {
    const std::string top = toNative(QDir(directory).canonicalPath());
    if ((files::FileState::of(top.c_str()).mode & S_ISVTX) != 0) {
        return; // a directory like /tmp, where every program writes
    }
    std::vector<std::string> changed;
    int budget = 2000;
    for (std::deque<std::string> queue{top}; !queue.empty() && budget > 0; queue.pop_front()) {
        files::sys::forEachName(queue.front().c_str(), [&](const char* name) {
            files::Path path(queue.front());
            files::sys::Status status;
            if (name[0] == '.' || --budget < 0 || !files::sys::status(path.descend(name).c_str(), status)) {
                return;
            }
            const std::int64_t modified = files::sys::nanoseconds(status.st_mtim);
            if (S_ISDIR(status.st_mode) && queue.front() == top) {
                queue.emplace_back(path.view());
            } else if (S_ISREG(status.st_mode) && modified > fromNs && modified <= toNs &&
                       !store.has(files::kOriginals, path) && !store.has(files::kInputs, path) &&
                       !isDevelopmentFile(name, status)) {
                changed.emplace_back(path.view());
            }
        });
    }
    const std::set<std::string> ours = changed.empty() ? std::set<std::string>() : debuggersFiles();
    for (const std::string& path : changed) {
        if (!ours.contains(path) && !QDir::match(ignored, fromNative(path).section(u'/', -1))) {
            files::Journal(store).noteProblem(files::Path(path), files::Problem::Unseen);
        }
    }
}

} // namespace stopline::replay

#include "replay/debugger/files/store_setup.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/base/quantities/quantities.h"
#include "replay/debugger/files/journal_archive.h"

#include <QDateTime>
#include <QDir>
#include <QFile>
#include <QStandardPaths>

namespace stopline::replay {

CreatedStore createFileStore(const QString& workingDirectory, bool publishes, const QString& agent) {
    const QString chosen = qEnvironmentVariable("STOPLINE_FILE_STORE");
    if (chosen == u"off") {
        return {};
    }
    QStringList problems;
    const QString limitText = qEnvironmentVariable("STOPLINE_FILE_LIMIT");
    const quantity::Reading<std::uint64_t> limit = quantity::bytesOf(limitText.toStdString());
    if (!limit && !limitText.isEmpty()) {
        const std::string cause = limit.error().empty() ? std::string() : ": " + limit.error();
        problems << QStringLiteral(
                        "STOPLINE_FILE_LIMIT=%1 is not a size such as 500M or 20G%2. The limit is 1G.")
                        .arg(limitText, QString::fromStdString(cause));
    }
    QStringList places{chosen, QDir(workingDirectory).absolutePath(),
                       QStandardPaths::writableLocation(QStandardPaths::GenericCacheLocation),
                       QDir::tempPath()};
    places.removeAll(QString());
    for (const QString& place : places) {
        const std::string directory = toNative(QDir(place).absolutePath());
        files::StoreLease::recoverAbandoned(directory);
        if (auto lease = files::StoreLease::create(directory, limit.value_or(files::kDefaultCopyLimit))) {
            if (!agent.isEmpty()) {
                lease->startKeeper(toNative(agent));
            }
            if (!publishes) {
                lease->disableWriteLog();
            }
            return {std::move(lease), problems.join(u' ')};
        }
        if (place == chosen) {
            problems << QStringLiteral("STOPLINE_FILE_STORE=%1 cannot be used: %2.")
                            .arg(place, qt_error_string(errno));
        }
    }
    problems
        << QStringLiteral(
               "Files are not protected: no directory could be created in %1. Set STOPLINE_FILE_STORE to a "
               "writable directory.")
               .arg(places.join(QStringLiteral(", ")));
    return {nullptr, problems.join(u' ')};
}

CreatedStore createReplayStore(const QString& workingDirectory, const QString& path,
                               const QByteArray& journal) {
    CreatedStore store = createFileStore(workingDirectory);
    if (store.lease && !journal.isEmpty()) {
        unpackJournal(journal, path, store.lease->ofRun(0));
    }
    if (store.lease && !store.lease->beginRun(1)) {
        store.problem =
            QStringLiteral("The replay cannot write files: %1. Free some disk space.").arg(qt_error_string());
    }
    return store;
}

QByteArray replayLayerSettings(const files::StoreLease* lease) {
    return lease != nullptr ? QByteArray(lease->ofRun(1).settings().encode().c_str()) : QByteArray();
}

qint64 fileTimeNow() {
    return (QDateTime::currentMSecsSinceEpoch() + 1) * 1'000'000;
}

} // namespace stopline::replay

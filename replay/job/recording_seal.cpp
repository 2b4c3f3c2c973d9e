#include "replay/job/recording_seal.h"

#include "replay/recording/recording_reader.h"

#include <QDir>
#include <QMessageAuthenticationCode>
#include <QRandomGenerator>
#include <QStandardPaths>
#include <QTemporaryFile>

#include <unistd.h>

namespace stopline::replay {

namespace {

using SealKey = std::array<quint32, 8>;

QString sealKeyPath() {
    return QStandardPaths::writableLocation(QStandardPaths::GenericConfigLocation) +
           QStringLiteral("/stopline/recording-key");
}

/// If several jobs do this at once, the first rename wins.
void createSealKey() {
    SealKey key{};
    QRandomGenerator::system()->generate(key.begin(), key.end());
    QDir().mkpath(QFileInfo(sealKeyPath()).path());
    QTemporaryFile file(sealKeyPath());
    if (file.open() && file.write(reinterpret_cast<const char*>(key.data()), sizeof key) == sizeof key &&
        file.flush() && file.rename(sealKeyPath())) {
        file.setAutoRemove(false);
    }
}

std::string computeSeal(const RecordingFile& file) {
    QFile keyFile(sealKeyPath());
    const QByteArray key = keyFile.open(QIODevice::ReadOnly) ? keyFile.read(sizeof(SealKey)) : QByteArray();
    if (key.size() != sizeof(SealKey)) {
        return {};
    }
    QMessageAuthenticationCode code(QCryptographicHash::Sha256, key);
    const auto add = [&code](const std::string& field) {
        code.addData(QByteArray::number(qulonglong{field.size()}) + ':');
        code.addData(field.data(), std::ssize(field));
    };
    const auto addCommand = [&add](const std::string& directory, const std::vector<std::string>& words) {
        add(directory);
        add(std::to_string(words.size()));
        std::ranges::for_each(words, add);
    };
    add(file.input);
    add(file.fileJournal);
    addCommand(file.directory, file.command);
    for (const RecordedRank& rank : file.ranks) {
        addCommand(rank.directory, rank.command);
        for (const StoredImage& image : rank.images) {
            add(image.description); // it has the digest of the image's data
        }
    }
    return code.result().toHex().toStdString();
}

} // namespace

std::string sealOf(const RecordingFile& file) {
    if (!QFile::exists(sealKeyPath())) {
        createSealKey();
    }
    return computeSeal(file);
}

bool isOwnRecording(const QString& path, const RecordingFile& file) {
    return !file.seal.empty() && QFileInfo(path).ownerId() == geteuid() && file.seal == computeSeal(file);
}

} // namespace stopline::replay

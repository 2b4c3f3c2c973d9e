#include "replay/debugger/job/recorder/recording_seal.h"

#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/checkpoint_image.h"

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
void ensureSealKey() {
    if (QFile::exists(sealKeyPath())) {
        return;
    }
    SealKey key{};
    QRandomGenerator::system()->generate(key.begin(), key.end());
    QDir().mkpath(QFileInfo(sealKeyPath()).path());
    QTemporaryFile file(sealKeyPath());
    if (file.open() && file.write(reinterpret_cast<const char*>(key.data()), sizeof key) == sizeof key &&
        file.flush() && file.rename(sealKeyPath())) {
        file.setAutoRemove(false);
    }
}

QByteArray readSealKey() {
    QFile keyFile(sealKeyPath());
    const QByteArray key = keyFile.open(QIODevice::ReadOnly) ? keyFile.read(sizeof(SealKey)) : QByteArray();
    return key.size() == sizeof(SealKey) ? key : QByteArray();
}

/// The text begins with a letter, and that of a seal with a digit.
std::string deriveFromSealKey(const QByteArray& key, const std::string& text) {
    return QMessageAuthenticationCode::hash(QByteArray::fromStdString(text), key, QCryptographicHash::Sha256)
        .toStdString();
}

std::string imageKeyName(const QByteArray& key, const std::string& nonce) {
    return nonce + deriveFromSealKey(key, "image name " + nonce);
}

/// Anybody can forge data for an ImageSum without a key.
bool descriptionCoversData(const StoredImage& stored) {
    std::string problem;
    const auto image = agent::decodeImage(stored.description, problem);
    return !image || !image->hasImageSum() || !imageKeyOf(image->keyName).empty();
}

std::string codeOfContents(const RecordingFile& file, const QByteArray& key) {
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
            add(image.description);
        }
    }
    for (const StoredCode& one : file.code) {
        add(one.description);
    }
    if (!file.places.empty()) { // gdb evaluates their conditions
        add(file.places);
    }
    return code.result().toHex().toStdString();
}

std::string computeSeal(const RecordingFile& file) {
    const QByteArray key = readSealKey();
    const auto isCovered = [](const RecordedRank& rank) {
        return std::ranges::all_of(rank.images, descriptionCoversData);
    };
    return !key.isEmpty() && std::ranges::all_of(file.ranks, isCovered) ? codeOfContents(file, key)
                                                                        : std::string();
}

} // namespace

std::string fingerprintOf(const RecordingFile& file) {
    return codeOfContents(file, QByteArray::number(qlonglong(file.started))) + file.seal;
}

std::string sealOf(const RecordingFile& file) {
    ensureSealKey();
    return computeSeal(file);
}

bool isOwnRecording(const QString& path, const RecordingFile& file) {
    return !file.seal.empty() && QFileInfo(path).ownerId() == geteuid() && file.seal == computeSeal(file);
}

std::string newImageKeyName() {
    ensureSealKey();
    SealKey nonce{};
    QRandomGenerator::system()->generate(nonce.begin(), nonce.end());
    const QByteArray key = readSealKey();
    return key.isEmpty() ? std::string()
                         : imageKeyName(key, {reinterpret_cast<const char*>(nonce.data()), sizeof nonce});
}

std::string imageKeyOf(const std::string& name) {
    const QByteArray key = readSealKey();
    const bool isOwn = !key.isEmpty() && name == imageKeyName(key, name.substr(0, sizeof(SealKey)));
    return isOwn ? deriveFromSealKey(key, "image key " + name) : std::string();
}

} // namespace stopline::replay

#include "replay/analyses/explain/results/file_overlay.h"

#include "replay/analyses/explain/results/output_files.h"
#include "replay/analyses/explain/results/write_order.h"

#include <QFileInfo>
#include <QtEndian>

#include <algorithm>
#include <optional>
#include <vector>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

using FileWords = std::vector<quint32>;

/// With zeros beyond the file's end.
std::optional<FileWords> readFileWords(const QString& path, qint64 offset, qint64 bytes) {
    FileWords words((std::size_t(bytes) + sizeof(quint32) - 1) / sizeof(quint32));
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly) || !file.seek(offset) ||
        file.read(reinterpret_cast<char*>(words.data()), bytes) < 0) {
        return std::nullopt;
    }
    return words;
}

/// The default of an int, of a float, or the first half of that of a double.
bool isNetcdfFill(quint32 word) {
    const quint32 bits = qFromBigEndian(word);
    return bits == 0x80000001 || bits == 0x7cf00000 || bits == 0x479e0000;
}

bool haveOtherByte(quint32 one, quint32 other) {
    for (quint32 mask = 0xff; mask != 0; mask <<= 8) {
        if ((one & mask) != 0 && (other & mask) != 0 && ((one ^ other) & mask) != 0) {
            return true;
        }
    }
    return false;
}

/// One place in all parts. In a classic NetCDF file, the rank that begins a record fills the cells of the
/// others.
struct JointWord {
    quint32 data = 0;
    bool hasConflict = false;
    bool hasSimilar = false;

    void add(quint32 word, quint32 similar, bool isNetcdf) {
        hasSimilar = hasSimilar || word == similar;
        if (word != 0 && !(isNetcdf && isNetcdfFill(word))) {
            hasConflict = hasConflict || haveOtherByte(data, word);
            data |= word;
        }
    }
};

} // namespace

Overlay overlayParts(QFile& whole, const QStringList& parts, const QString& similar,
                     QDeadlineTimer deadline) {
    constexpr qint64 kPieceBytes = 1 << 20;
    const QString noRoom = u"its good copy cannot be stored; set TMPDIR to a directory with more room"_s;
    QFile sample(similar);
    const bool isNetcdf = sample.open(QIODevice::ReadOnly) && sample.read(3) == "CDF";
    qint64 size = 0;
    for (const QString& part : parts) {
        size = std::max(size, QFileInfo(part).size());
    }
    Overlay overlay;
    WriteOrder order(parts);
    for (qint64 at = 0; at < size; at += kPieceBytes) {
        const qint64 bytes = std::min(kPieceBytes, size - at);
        std::optional<FileWords> words = readFileWords(similar, at, bytes);
        if (!words || deadline.hasExpired()) {
            return {words ? kNoTimeForFile : "it cannot be read"_L1};
        }
        std::vector<JointWord> joint(words->size());
        order.choose(at, bytes);
        for (qsizetype part = 0; part < parts.size(); ++part) {
            std::optional<FileWords> own = readFileWords(parts[part], at, bytes);
            if (!own) {
                return {noRoom};
            }
            order.dropOverwritten(part, {reinterpret_cast<char*>(own->data()), std::size_t(bytes)});
            for (std::size_t i = 0; i < joint.size(); ++i) {
                joint[i].add((*own)[i], (*words)[i], isNetcdf);
            }
        }
        for (std::size_t i = 0; i < joint.size(); ++i) {
            const JointWord& one = joint[i];
            if (one.hasConflict && !(isNetcdf && one.hasSimilar)) {
                return {
                    u"several ranks of the good run append to it or overwrite each other; give a folder with the good files as the reference"_s};
            }
            // A written zero looks like a hole, so it is unknown whether a fill value has stayed.
            const bool isOpen = one.hasConflict || (one.data == 0 && one.hasSimilar && (*words)[i] != 0);
            const bool countsRecords = at == 0 && i == 1; // a wrong count shows in the size too
            overlay.hasGuessed = overlay.hasGuessed || (isOpen && !(countsRecords && sample.size() == size));
            (*words)[i] = isOpen ? (*words)[i] : one.data;
        }
        if (whole.write(reinterpret_cast<const char*>(words->data()), bytes) != bytes || !whole.flush()) {
            return {noRoom};
        }
    }
    return overlay;
}

} // namespace stopline::explain

#include "replay/causes/explanation/file_comparison.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/causes/explanation/output_files.h"
#include "replay/causes/explanation/text_file_comparison.h"

#include <QFileInfo>
#include <QRegularExpression>
#include <QTemporaryFile>

#include <list>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

/// Returns the reason of a failure.
QString overlayPart(QFile& whole, const QString& path, QDeadlineTimer deadline) {
    constexpr qint64 kPieceBytes = 1 << 20;
    QFile part(path);
    bool works = part.open(QIODevice::ReadOnly) && whole.resize(std::max(whole.size(), part.size()));
    for (qint64 at = 0; works && at < part.size(); at += kPieceBytes) {
        const QByteArray own = part.read(kPieceBytes);
        if (deadline.hasExpired()) {
            return kNoTimeForFile;
        }
        if (own.count('\0') == own.size()) {
            continue;
        }
        whole.seek(at);
        QByteArray merged = whole.read(own.size());
        const char* next = own.constData();
        for (char& byte : merged) {
            if (byte != 0 && *next != 0 && byte != *next) {
                return u"several ranks of the good run append to it or overwrite each other; give a folder with the good files as the reference"_s;
            }
            byte = char(byte | *next++);
        }
        works = whole.seek(at) && whole.write(merged) == own.size() && whole.flush();
    }
    return works ? QString() : u"its good copy cannot be stored; set TMPDIR to a directory with more room"_s;
}

/// Leaves one part for each version. Returns the reason of a failure.
QString joinParts(GoodFile& good, std::list<QTemporaryFile>& joined, QDeadlineTimer deadline) {
    for (GoodFile::Version& version : good.versions) {
        if (!std::ranges::all_of(version.parts, [](const QString& one) { return QFileInfo(one).isFile(); })) {
            return u"a replay cannot place the good run's writes, as with a shared file pointer; give a folder with the good files as the reference"_s;
        }
        if (version.parts.size() > 1) {
            QTemporaryFile& whole = joined.emplace_back();
            std::ignore = whole.open(); // a failure shows in the first write
            for (const QString& part : std::exchange(version.parts, {whole.fileName()})) {
                if (QString why = overlayPart(whole, part, deadline); !why.isEmpty()) {
                    return why;
                }
            }
        }
    }
    return {};
}

OutputComparison compareBinaryFile(const QString& path, const GoodFile& good, const FileRules& rules) {
    data_files::Request request{.path = toNative(path),
                                .good = toNative(good.versions.front().parts.first()),
                                .extent = good.extent,
                                .sameLayout = rules.hasSameLayout(),
                                .relative = rules.tolerance.relative,
                                .absolute = rules.tolerance.absolute};
    for (std::size_t i = 1; i < good.versions.size(); ++i) {
        if (good.versions[i].isComplete) {
            request.variants.push_back(toNative(good.versions[i].parts.first()));
        }
    }
    const data_files::Answer answer = askAboutFile(request, rules.deadline);
    OutputComparison found{.unexplained = qsizetype(answer.differing),
                           .agreeing = qsizetype(answer.agreeing),
                           .varying = qsizetype(answer.varying),
                           .gap = QString::fromStdString(answer.gap)};
    if (answer.differing != 0) {
        found.differences << OutputDifference{
            .kind = OutputDifference::Kind::Bytes, .position = qsizetype(answer.firstByte), .data = answer};
    }
    return found;
}

} // namespace

OutputComparison compareFile(const QString& path, GoodFile good, const FileRules& rules) {
    std::list<QTemporaryFile> joined;
    if (const QString why =
            rules.deadline.hasExpired() ? QString(kNoTimeForFile) : joinParts(good, joined, rules.deadline);
        !why.isEmpty()) {
        return {.gap = why};
    }
    const QString real = good.versions.front().parts.first();
    const qint64 size = QFileInfo(path).size();
    if (haveEqualBytes(path, real)) {
        return {.agreeing = size};
    }
    return isTextFile(size != 0 ? path : real) ? compareTextFile(path, good, rules)
                                               : compareBinaryFile(path, good, rules);
}

QSet<QString> unevenSeries(const QStringList& own, const QStringList& good) {
    static const QRegularExpression kDigits(uR"(\d+)"_s);
    const auto seriesOf = [](QString name) { return name.replace(kDigits, u"0"_s); };
    QHash<QString, int> surplus;
    for (const QString& name : own) {
        ++surplus[seriesOf(name)];
    }
    for (const QString& name : good) {
        --surplus[seriesOf(name)];
    }
    QSet<QString> uneven;
    for (const QString& name : own) {
        if (surplus.value(seriesOf(name)) != 0) {
            uneven << name;
        }
    }
    return uneven;
}

} // namespace stopline::explain

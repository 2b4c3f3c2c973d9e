#include "replay/analyses/explain/results/file_comparison.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/explain/results/file_overlay.h"
#include "replay/analyses/explain/results/output_files.h"
#include "replay/analyses/explain/results/text_file_comparison.h"
#include "replay/analyses/explain/results/unpacked_file.h"

#include <QFileInfo>
#include <QRegularExpression>
#include <QTemporaryFile>

#include <list>
#include <map>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

/// Leaves one part for each version.
Overlay joinParts(const QString& path, GoodFile& good, std::list<QTemporaryFile>& joined,
                  QDeadlineTimer deadline) {
    Overlay real;
    if (!isTextFile(path) || QFileInfo(path).size() == 0) { // of binary data, only complete variants count
        std::erase_if(good.versions, [](const GoodFile::Version& one) { return !one.isComplete; });
    }
    for (GoodFile::Version& version : good.versions) {
        if (!std::ranges::all_of(version.parts, [](const QString& one) { return QFileInfo(one).isFile(); })) {
            return {
                u"a replay cannot place the good run's writes, as with a shared file pointer; give a folder with the good files as the reference"_s};
        }
        if (version.parts.size() > 1) {
            const bool isReal = joined.empty();
            QTemporaryFile& whole = joined.emplace_back();
            std::ignore = whole.open(); // a failure shows in the first write
            Overlay overlay =
                overlayParts(whole, version.parts, isReal ? path : joined.front().fileName(), deadline);
            if (!overlay.error.isEmpty()) {
                return overlay;
            }
            real = isReal ? overlay : real;
            version.parts = {whole.fileName()};
        }
    }
    return real;
}

OutputComparison compareBinaryFile(const QString& path, const GoodFile& good, const FileRules& rules) {
    data_files::Request request{.path = toNative(path),
                                .good = toNative(good.versions.front().parts.first()),
                                .extent = good.extent,
                                .sameLayout = rules.hasSameLayout(),
                                .relative = rules.tolerance.relative,
                                .absolute = rules.tolerance.absolute,
                                .ranks = rules.text.ranks,
                                .canVary = rules.canVary,
                                .runs = rules.runs};
    for (std::size_t i = 1; i < good.versions.size(); ++i) {
        request.variants.push_back(toNative(good.versions[i].parts.first()));
    }
    const data_files::Answer answer = askAboutFile(request, rules.deadline);
    OutputComparison found{.unexplained = qsizetype(answer.differing),
                           .agreeing = qsizetype(answer.agreeing),
                           .varying = qsizetype(answer.varying),
                           .gap = QString::fromStdString(answer.gap),
                           .doubt = QString::fromStdString(answer.doubt),
                           .untyped = answer.untyped};
    if (answer.differing != 0) {
        found.differences << OutputDifference{
            .kind = OutputDifference::Kind::Bytes, .position = qsizetype(answer.firstByte), .data = answer};
    }
    return found;
}

OutputComparison compareContents(const QString& packedPath, GoodFile good, const FileRules& rules) {
    const UnpackedFile own(packedPath, rules.deadline);
    std::list<UnpackedFile> copies;
    for (GoodFile::Version& version : good.versions) {
        const UnpackedFile& copy = copies.emplace_back(version.parts.first(), rules.deadline);
        version.parts = copy.error().isEmpty() ? QStringList(copy.path()) : QStringList();
    }
    if (!own.error().isEmpty() || !copies.front().error().isEmpty()) {
        return {.gap = own.error().isEmpty() ? u"in the good run, %1"_s.arg(copies.front().error())
                                             : own.error()};
    }
    std::erase_if(good.versions, [](const GoodFile::Version& one) { return one.parts.isEmpty(); });
    const bool isText = isTextFile(QFileInfo(own.path()).size() != 0 ? own.path() : copies.front().path());
    OutputComparison found = (isText ? compareTextFile : compareBinaryFile)(own.path(), good, rules);
    found.hasOtherBytes = true;
    return found;
}

QString seriesOf(QString name) {
    static const QRegularExpression kDigits(uR"(\d+)"_s);
    return name.replace(kDigits, u"0"_s);
}

} // namespace

OutputComparison compareFile(const QString& path, GoodFile good, const FileRules& rules) {
    std::list<QTemporaryFile> joined;
    const Overlay overlay =
        rules.deadline.hasExpired() ? Overlay{kNoTimeForFile} : joinParts(path, good, joined, rules.deadline);
    if (!overlay.error.isEmpty()) {
        return {.gap = overlay.error};
    }
    const QString real = good.versions.front().parts.first();
    const qint64 size = QFileInfo(path).size();
    OutputComparison found =
        haveEqualBytes(path, real) ? OutputComparison{.agreeing = size} : compareContents(path, good, rules);
    if (overlay.hasGuessed && found.gap.isEmpty()) {
        found.gap =
            u"the ranks of the good run may overwrite each other in some places; give a folder with the good files as the reference"_s;
    }
    return found;
}

QHash<QString, QString> pairRenamed(const QStringList& own, const QStringList& good) {
    const QSet<QString> ours(own.begin(), own.end());
    const QSet<QString> theirs(good.begin(), good.end());
    using Sides = std::pair<QStringList, QStringList>;
    std::map<QString, Sides> series;
    for (const QString& name : ours - theirs) {
        series[seriesOf(name)].first << name;
    }
    for (const QString& name : theirs - ours) {
        series[seriesOf(name)].second << name;
    }
    QHash<QString, QString> pairs;
    Sides rest;
    for (auto& [name, sides] : series) {
        if (sides.first.size() != sides.second.size()) {
            rest.first << sides.first;
            rest.second << sides.second;
            continue;
        }
        sides.first.sort();
        sides.second.sort();
        for (qsizetype i = 0; i < sides.first.size(); ++i) {
            pairs[sides.first[i]] = sides.second[i];
        }
    }
    if (rest.first.size() == 1 && rest.second.size() == 1) {
        pairs[rest.first.first()] = rest.second.first();
    }
    return pairs;
}

QSet<QString> unevenSeries(const QStringList& own, const QStringList& good) {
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

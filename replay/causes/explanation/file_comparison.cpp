#include "replay/causes/explanation/file_comparison.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/causes/explanation/file_overlay.h"
#include "replay/causes/explanation/output_files.h"
#include "replay/causes/explanation/text_file_comparison.h"

#include <QFileInfo>
#include <QRegularExpression>
#include <QTemporaryFile>

#include <list>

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
                                .absolute = rules.tolerance.absolute};
    for (std::size_t i = 1; i < good.versions.size(); ++i) {
        request.variants.push_back(toNative(good.versions[i].parts.first()));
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
    const Overlay overlay =
        rules.deadline.hasExpired() ? Overlay{kNoTimeForFile} : joinParts(path, good, joined, rules.deadline);
    if (!overlay.error.isEmpty()) {
        return {.gap = overlay.error};
    }
    const QString real = good.versions.front().parts.first();
    const qint64 size = QFileInfo(path).size();
    OutputComparison found = haveEqualBytes(path, real)            ? OutputComparison{.agreeing = size}
                             : isTextFile(size != 0 ? path : real) ? compareTextFile(path, good, rules)
                                                                   : compareBinaryFile(path, good, rules);
    if (overlay.hasGuessed && found.gap.isEmpty()) {
        found.gap =
            u"the ranks of the good run may overwrite each other in some places; give a folder with the good files as the reference"_s;
    }
    return found;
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

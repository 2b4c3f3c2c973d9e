#include "replay/analyses/explain/reruns/private_results.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/explain/results/written_numbers.h"
#include "tracelib/files/store.h"

#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QRegularExpression>

#include <ranges>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QByteArray endOfResultFile(const QString& copy, qint64 from = 0) {
    QFile file(copy);
    return file.open(QIODevice::ReadOnly) && file.seek(std::max<qint64>(file.size() - kMostResultBytes, from))
               ? file.read(kMostResultBytes)
               : QByteArray();
}

/// The bytes of earlier runs in a file to which the job appends. The journal needs no copy of these.
qint64 keptBytesOf(const files::Store& store, const QString& name) {
    const files::Path path(toNative(name));
    const auto original = store.get(files::kOriginals, path);
    return original && original->flags == 0 && !store.has(files::kSaved, path) ? qint64(original->size) : 0;
}

/// Data of an unknown type stays as it is.
QByteArray describeBinaryResult(const QString& path, const QString& copy, QDeadlineTimer deadline) {
    constexpr int kDigits = 9;
    const data_files::Answer answer =
        explain::askAboutFile({data_files::Request::Kind::Measure, toNative(copy)}, deadline);
    QString text;
    for (const data_files::Element& one : answer.means) {
        text += u"mean magnitude of %1 = %2\n"_s.arg(explain::elementText(QFileInfo(path).fileName(), one),
                                                     QString::number(one.value, 'g', kDigits));
    }
    return text.isEmpty() ? endOfResultFile(copy) : text.toUtf8();
}

} // namespace

bool hasNanText(const QByteArray& text) {
    static const QRegularExpression kNan(uR"(\bnan\b)"_s, QRegularExpression::CaseInsensitiveOption);
    return QString::fromLatin1(text).contains(kNan);
}

QString wantedIn(const QString& path, const QString& wanted) {
    for (qsizetype colon = wanted.indexOf(u':'); colon >= 0; colon = wanted.indexOf(u':', colon + 1)) {
        if (path.endsWith(QDir::cleanPath(u'/' + wanted.first(colon)))) {
            return wanted.sliced(colon + 1);
        }
    }
    return wanted;
}

PrivateResults readPrivateResults(const files::Store& store, const QString& wanted, QDeadlineTimer deadline) {
    constexpr qint64 kMostTextBytes = 16 * kMostResultBytes;
    constexpr int kMostBinaries = 8;
    const files::Layer layer = files::Layer::ofRun(1);
    std::map<QString, QString> paths; // by their copies
    QStringList copies;
    store.forEach(layer.changes(), [&](std::string_view, const files::Path& path) {
        copies << fromNative(store.entry(layer.files(), path).c_str());
        paths[copies.last()] = fromNative(path.c_str());
    });
    copies = explain::oldestFirst(copies);
    PrivateResults results;
    QStringList binaries;
    qint64 textBytes = 0;
    for (const QString& copy : std::views::reverse(copies)) { // the last ones of a series tell most
        const QString& path = paths.at(copy);
        const QString part = wantedIn(path, wanted);
        const bool isText = explain::isTextFile(copy);
        if (isText && (textBytes < kMostTextBytes || part != wanted)) {
            const QByteArray text = endOfResultFile(copy, keptBytesOf(store, path));
            results.texts[path] = text;
            results.hasNan = results.hasNan || hasNanText(text);
            textBytes += text.size();
        } else if (part != wanted) {
            const explain::FileSearch found =
                explain::findWrittenNumber({copy}, copy + u':' + part, deadline);
            results.texts[path] =
                found.first ? u"%1 = %2"_s.arg(wanted, found.first->number).toUtf8() : QByteArray();
        } else if (!isText && wanted.isEmpty() && binaries.size() < kMostBinaries) {
            results.texts[path] = describeBinaryResult(path, copy, deadline);
            binaries << copy;
        }
    }
    results.hasNan = results.hasNan || explain::findWrittenNan(binaries, deadline).first.has_value();
    return results;
}

} // namespace stopline::replay

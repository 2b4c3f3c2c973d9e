#include "replay/analyses/explain/results/output_files.h"

#include "replay/debugger/job/job.h"
#include "replay/protocol/wire.h"

#include <QDateTime>
#include <QFile>
#include <QFileInfo>
#include <QProcess>

#include <algorithm>
#include <array>
#include <charconv>
#include <map>

namespace stopline::explain {

using namespace Qt::StringLiterals;

QStringList oldestFirst(const QStringList& paths) {
    std::multimap<qint64, QString> byTime;
    for (const QString& path : paths) {
        if (const QFileInfo file(path); file.isFile()) {
            byTime.emplace(file.lastModified().toMSecsSinceEpoch(), path);
        }
    }
    QStringList sorted;
    for (const auto& [time, path] : byTime) {
        sorted << path;
    }
    return sorted;
}

// Logs can have a few zeros from unset strings, and binary data can follow a long header.
bool isTextFile(const QString& path) {
    constexpr qint64 kSampleBytes = 4096;
    QFile file(path);
    if (!file.open(QIODevice::ReadOnly)) {
        return false;
    }
    QByteArray sample = file.read(kSampleBytes);
    file.seek(std::max(file.pos(), file.size() / 2));
    sample += file.read(kSampleBytes);
    const auto controls = std::ranges::count_if(sample, [](unsigned char one) { return one < '\a'; });
    return !sample.startsWith("\x93NUMPY") && controls <= sample.count('\n') / 4 &&
           QString::fromUtf8(sample).count(QChar(QChar::ReplacementCharacter)) <= sample.size() / 10;
}

bool haveEqualBytes(const QString& path, const QString& other) {
    constexpr qint64 kPieceBytes = 1 << 20;
    QFile first(path);
    QFile second(other);
    bool areEqual =
        first.size() == second.size() && first.open(QIODevice::ReadOnly) && second.open(QIODevice::ReadOnly);
    while (areEqual && !first.atEnd()) {
        const QByteArray piece = first.read(kPieceBytes);
        areEqual = !piece.isEmpty() && piece == second.read(kPieceBytes);
    }
    return areEqual;
}

data_files::Answer askAboutFile(const data_files::Request& request, QDeadlineTimer deadline) {
    constexpr int kLoaderFailure = 127;
    QProcess reader;
    reader.setStandardErrorFile(QProcess::nullDevice());
    reader.start(QFileInfo(replay::Installation::find().agent).path() + u"/stopline-files"_s, QStringList());
    const bool hasStarted = reader.waitForStarted(-1);
    if (hasStarted) {
        reader.write(QByteArray::fromStdString(wire::encode(request)));
        reader.closeWriteChannel();
        reader.waitForFinished(int(deadline.remainingTime()));
    }
    if (reader.state() != QProcess::NotRunning) {
        reader.kill();
        reader.waitForFinished();
        return {.gap = kNoTimeForFile.data()};
    }
    if (!hasStarted || reader.exitCode() == kLoaderFailure) {
        return {.gap = "stopline-files or one of its libraries is missing; install Stopline again"};
    }
    return wire::decode<data_files::Answer>(reader.readAllStandardOutput().toStdString())
        .value_or(data_files::Answer{.gap = "its reader has crashed, so it is probably damaged"});
}

QString elementText(const QString& file, const data_files::Element& element) {
    if (!element.name.empty()) {
        return file + u':' + QString::fromStdString(element.name);
    }
    return u"the %1 at byte %2 of %3"_s.arg(element.type == data_files::Element::Type::Float ? u"float"_s
                                                                                             : u"double"_s,
                                            QString::number(element.offset), file);
}

QString elementValueText(data_files::Element::Type type, double value) {
    std::array<char, 32> text{};
    char* const end = text.data() + text.size();
    const std::to_chars_result made = type == data_files::Element::Type::Float
                                          ? std::to_chars(text.data(), end, float(value))
                                          : std::to_chars(text.data(), end, value);
    return QString::fromLatin1(text.data(), made.ptr - text.data());
}

} // namespace stopline::explain

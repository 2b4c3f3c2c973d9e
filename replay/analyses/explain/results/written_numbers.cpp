#include "replay/analyses/explain/results/written_numbers.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/explain/results/printed_numbers.h"
#include "replay/analyses/explain/results/unpacked_file.h"

#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QRegularExpression>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

namespace stopline::explain {

using namespace Qt::StringLiterals;

namespace {

constexpr qsizetype kQuotedReach = 60; // a whole array can stand in one line

/// Gets whole lines, and leaves the file's name empty.
using TextFinder = std::function<std::optional<WrittenNumber>(const QByteArray& bytes)>;

/// A report of timers divides 0 by 0 for one that never ran. `before` is the text up to the NaN.
bool isUnusedTimer(QByteArrayView before, const QVector<PrintedNumber>& row) {
    constexpr qsizetype kHeadingReach = 300;
    static const QRegularExpression kHeading(
        uR"(\b((cpu|wall)([ _-]?clock)?[ _-]?times|timers?|timings)\b)"_s,
        QRegularExpression::CaseInsensitiveOption);
    const auto zeros = std::ranges::count(row, 0.0, &PrintedNumber::value);
    return zeros >= 2 && zeros == std::ranges::count_if(row, &PrintedNumber::isFinite) &&
           QString::fromLatin1(before.last(std::min(before.size(), kHeadingReach))).contains(kHeading);
}

/// How likely the text is a wrong result.
enum class NanWeight : std::uint8_t { Word, Timer, Number };

/// `skipped` gets the weights below `least` that occur.
std::optional<WrittenNumber> firstNanIn(NanWeight least, std::set<NanWeight>& skipped,
                                        const QByteArray& bytes) {
    const QByteArray lower = bytes.toLower();
    for (qsizetype at = lower.indexOf("nan"); at >= 0; at = lower.indexOf("nan", at + 1)) {
        const qsizetype from = std::max<qsizetype>(at - kQuotedReach, 0);
        const QByteArray near = bytes.mid(from, at - from + kQuotedReach);
        const qsizetype begin = near.lastIndexOf('\n', at - from) + 1;
        const QString text = QString::fromLatin1(near.mid(begin).split('\n').first());
        const qsizetype column = at - from - begin;
        const QVector<PrintedNumber> numbers = numbersIn(text);
        const auto nan = std::ranges::find_if(numbers, [column](const PrintedNumber& one) {
            return one.begin <= column && column < one.end && !one.isFinite();
        });
        if (nan == numbers.end()) {
            continue;
        }
        NanWeight weight = NanWeight::Number;
        if (readsAsWord(text, *nan)) {
            weight = NanWeight::Word;
        } else if (isUnusedTimer(QByteArrayView(bytes).first(at), numbers)) {
            weight = NanWeight::Timer;
        }
        if (weight >= least) {
            return WrittenNumber{{},
                                 u"nan"_s,
                                 {},
                                 bytes.first(at).count('\n') + 1,
                                 text.simplified(),
                                 weight == NanWeight::Timer};
        }
        skipped.insert(weight);
    }
    return std::nullopt;
}

std::optional<WrittenNumber> firstNumberAt(const QString& part, const QByteArray& bytes) {
    const QByteArray wanted = part.toUtf8();
    for (qsizetype at = bytes.indexOf(wanted); at >= 0; at = bytes.indexOf(wanted, at + 1)) {
        const qsizetype begin = bytes.lastIndexOf('\n', at) + 1;
        const qsizetype end = bytes.indexOf('\n', at);
        const QString line = QString::fromUtf8(bytes.mid(begin, end < 0 ? end : end - begin));
        if (const std::optional<PrintedNumber> number = numberAt(line, part)) {
            return WrittenNumber{{},
                                 number->text,
                                 {},
                                 bytes.first(at).count('\n') + 1,
                                 line.mid(number->begin - kQuotedReach, 2 * kQuotedReach).simplified()};
        }
    }
    return std::nullopt;
}

void searchText(FileSearch& found, const QString& path, const TextFinder& find, QDeadlineTimer deadline) {
    constexpr qint64 kPieceBytes = 4 << 20;
    QFile file(path);
    const bool isOpen = file.open(QIODevice::ReadOnly);
    for (qsizetype lines = 0; !found.first && (!isOpen || !file.atEnd());) {
        QByteArray bytes = isOpen ? file.read(kPieceBytes) : QByteArray();
        if (bytes.isEmpty() || deadline.hasExpired()) {
            found.gaps.push_back({path, bytes.isEmpty() ? "it cannot be read"_L1 : kNoTimeForFile});
            return;
        }
        bytes += file.readLine(kPieceBytes);
        if (found.first = find(bytes); found.first) {
            found.first->file = path;
            found.first->line += lines;
        }
        lines += bytes.count('\n');
    }
}

void searchBinary(FileSearch& found, const data_files::Request& request, QDeadlineTimer deadline) {
    const QString path = fromNative(request.path);
    const data_files::Answer answer = deadline.hasExpired() ? data_files::Answer{.gap = kNoTimeForFile.data()}
                                                            : askAboutFile(request, deadline);
    if (answer.element.type != data_files::Element::Type::None) {
        found.first =
            WrittenNumber{path, elementValueText(answer.element.type, answer.element.value), answer.element};
    } else if (!answer.gap.empty()) {
        found.gaps.push_back({path, QString::fromStdString(answer.gap)});
    }
}

FileSearch searchNan(NanWeight least, std::set<NanWeight>& skipped, const QString& path,
                     QDeadlineTimer deadline) {
    FileSearch found;
    if (isTextFile(path)) {
        searchText(found, path, std::bind_front(firstNanIn, least, std::ref(skipped)), deadline);
    } else {
        searchBinary(found, {data_files::Request::Kind::FindNan, toNative(path)}, deadline);
    }
    return found;
}

/// Adds the result for the file's contents under the file's own name.
void searchUnpacked(FileSearch& found, const QString& path, QDeadlineTimer deadline,
                    const std::function<FileSearch(const QString&, QDeadlineTimer)>& search) {
    const UnpackedFile contents(path, deadline);
    if (!contents.error().isEmpty()) {
        found.gaps.push_back({path, contents.error()});
        found.first.reset();
        return;
    }
    const FileSearch own = search(contents.path(), deadline);
    for (const FileGap& gap : own.gaps) {
        found.gaps.push_back({path, gap.reason});
    }
    if (found.first = own.first; found.first) {
        found.first->file = path;
    }
}

FileSearch searchNamedFile(const QString& wanted, const QString& path, QDeadlineTimer deadline) {
    static const QRegularExpression kElement(uR"(^([^[]+)(?:\[( *\d{1,18} *(?:, *\d{1,18} *)*)\])?$)"_s);
    FileSearch found;
    if (isTextFile(path)) {
        searchText(found, path, std::bind_front(firstNumberAt, wanted), deadline);
    } else if (const QRegularExpressionMatch match = kElement.match(wanted); match.hasMatch()) {
        data_files::Request request{.kind = data_files::Request::Kind::Read,
                                    .path = toNative(path),
                                    .variable = match.captured(1).toStdString()};
        for (const QString& index : match.captured(2).split(u',', Qt::SkipEmptyParts)) {
            request.indices.push_back(index.toULongLong());
        }
        searchBinary(found, request, deadline);
    } else {
        found.gaps.push_back(
            {path, u"an element needs the form FILE:VARIABLE[3,10,7], with indices from 0"_s});
    }
    return found;
}

} // namespace

QString WrittenNumber::sentence() const {
    const QString name = QFileInfo(file).fileName();
    return isText() ? u"Line %1 of %2 has \"%3\"."_s.arg(QString::number(line), name, text)
                    : u"The value of %1 is %2."_s.arg(elementText(name, element), number);
}

FileSearch findWrittenNan(const QStringList& paths, QDeadlineTimer deadline) {
    FileSearch found;
    std::map<NanWeight, QString> firstFiles; // a word or a timer must not hide a later number
    std::set<NanWeight> skipped;
    for (const QString& path : oldestFirst(paths)) {
        searchUnpacked(found, path, deadline,
                       std::bind_front(searchNan, NanWeight::Number, std::ref(skipped)));
        if (found.first) {
            return found;
        }
        for (const NanWeight weight : skipped) {
            firstFiles.try_emplace(weight, path);
        }
    }
    if (!firstFiles.empty()) {
        const auto& [weight, path] = *firstFiles.rbegin();
        searchUnpacked(found, path, deadline, std::bind_front(searchNan, weight, std::ref(skipped)));
    }
    return found;
}

FileSearch findWrittenNumber(const QStringList& paths, const QString& wanted, QDeadlineTimer deadline) {
    const QStringList files = oldestFirst(paths);
    // The name of a file can have colons too, as in a time of day.
    for (qsizetype colon = wanted.indexOf(u':'); colon >= 0; colon = wanted.indexOf(u':', colon + 1)) {
        const QString ending = QDir::cleanPath(u'/' + wanted.first(colon));
        if (const QStringList named =
                files.filter(QRegularExpression(QRegularExpression::escape(ending) + u'$'));
            !named.isEmpty()) {
            FileSearch found;
            searchUnpacked(found, std::ranges::min(named, {}, [](const QString& one) { return one.size(); }),
                           deadline, std::bind_front(searchNamedFile, wanted.sliced(colon + 1)));
            return found;
        }
    }
    FileSearch found;
    for (const QString& path : files) {
        if (!found.first && isTextFile(path)) {
            searchText(found, path, std::bind_front(firstNumberAt, wanted), deadline);
        }
    }
    return found;
}

} // namespace stopline::explain
